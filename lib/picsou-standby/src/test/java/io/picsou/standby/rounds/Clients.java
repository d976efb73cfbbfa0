package io.picsou.standby.rounds;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.etcd.jetcd.api.RequestOp;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;

/**
 * The clients of one cluster, which write randomly. Their values start with a tag, and each of
 * their transactions in a target puts at least one value, so that a check can recognize them. Not
 * thread-safe.
 */
final class Clients implements AutoCloseable {
  static final String KEYS = "k/";
  private static final int KEY_COUNT = 300;

  /**
   * The largest transaction that fits into a request of 1.5 MB together with the keys of the
   * replication.
   */
  private static final int LARGEST = 1_555_000;

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final EtcdCluster cluster;
  private final Runnable freeSpace;
  private final Random random;

  /** The live leases, each mapped to whether it is renewed. */
  private final Map<Long, Boolean> leases = new LinkedHashMap<>();

  private String tag;
  private EtcdClient client;
  private long written;

  /**
   * @param freeSpace called when the cluster is full
   */
  Clients(EtcdCluster cluster, Runnable freeSpace, Random random, String tag) {
    this.cluster = cluster;
    this.freeSpace = freeSpace;
    this.random = random;
    this.tag = tag;
  }

  String tag() {
    return tag;
  }

  /** Changes the tag, so that later writes can be distinguished from earlier ones. */
  void setTag(String next) {
    tag = next;
  }

  /** Puts, deletes and transactions, most of them of mirrored keys. */
  void write(int count) {
    for (int i = 0; i < count; i++) {
      Function<EtcdClient, Long> write = next();
      call(write);
    }
  }

  private Function<EtcdClient, Long> next() {
    int kind = random.nextInt(20);
    if (kind == 0) {
      String prefix = KEYS + random.nextInt(10);
      return each -> each.deletePrefix(prefix);
    }
    if (kind < 4) {
      Map<String, RequestOp> operations = new LinkedHashMap<>();
      for (int i = random.nextInt(100); i >= 0; i--) {
        String key = key();
        boolean deletes = random.nextInt(3) == 0;
        operations.put(key, deletes ? EtcdClient.deleteOp(key) : EtcdClient.putOp(key, value()));
      }
      return each -> each.txn(List.copyOf(operations.values()));
    }
    String key = kind == 4 ? "z/" + random.nextInt(9) : key();
    String value = value();
    return kind < 8 ? each -> each.delete(key) : each -> each.put(key, value);
  }

  /** A key that is mirrored. */
  String key() {
    return KEYS + random.nextInt(KEY_COUNT);
  }

  private String value() {
    return value(random.nextInt(300));
  }

  private String value(int bytes) {
    return tag + written++ + ":" + "x".repeat(bytes);
  }

  /** Changes one key again and again. */
  void writeHot(int count) {
    String key = key();
    for (int i = 0; i < count; i++) {
      put(key);
    }
  }

  /** Writes this many different keys, in transactions of 100. */
  void writeManyKeys(int count) {
    List<RequestOp> puts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      puts.add(EtcdClient.putOp(KEYS + "many/" + i, value()));
    }
    Lists.partition(puts, 100).forEach(some -> call(each -> each.txn(some)));
  }

  void put(String key) {
    String value = value();
    call(each -> each.put(key, value));
  }

  /** One transaction that puts a key, and deletes another one if that is not null. */
  void putAndDelete(String key, String deleted) {
    List<RequestOp> operations = new ArrayList<>(List.of(EtcdClient.putOp(key, value())));
    if (deleted != null && !deleted.equals(key)) {
      operations.add(EtcdClient.deleteOp(deleted));
    }
    call(each -> each.txn(operations));
  }

  /** One transaction of about so many bytes. */
  void writeLarge(int bytes) {
    List<RequestOp> operations = new ArrayList<>();
    int keys = 2 + random.nextInt(3);
    for (int i = 0; i < keys; i++) {
      operations.add(EtcdClient.putOp(KEYS + "large/" + i, value(bytes / keys)));
    }
    call(each -> each.txn(operations));
  }

  /** A transaction of 1 MB, or up to the largest that a request takes. */
  void writeLarge() {
    writeLarge(1_000_000 + random.nextInt(LARGEST - 1_000_000));
  }

  /** Puts keys with leases. Some of the leases are renewed, and the others expire. */
  void writeLeased(int count, int seconds) {
    for (int i = 0; i < count; i++) {
      String key = key();
      String value = value();
      long lease = call(each -> each.grant(seconds));
      leases.put(lease, random.nextBoolean());
      call(each -> {
        each.put(key, value, lease);
        return true;
      });
    }
  }

  /** Renews leases; to be called every second. */
  void renew() {
    leases.entrySet().removeIf(each -> !call(client -> isAlive(client, each)));
  }

  private static boolean isAlive(EtcdClient client, Map.Entry<Long, Boolean> lease) {
    return lease.getValue() ? client.renew(lease.getKey()) : client.isAlive(lease.getKey());
  }

  /** Revokes all leases, so that no key expires any more. */
  void endLeases() {
    renew();
    leases.keySet().forEach(lease -> call(client -> end(client, lease)));
    leases.clear();
  }

  private static boolean end(EtcdClient client, long lease) {
    if (client.isAlive(lease)) {
      client.revoke(lease);
    }
    return true;
  }

  /** Retries a request until it succeeds, for example after a leader election. */
  <T> T call(Function<EtcdClient, T> request) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      if (client == null) {
        client = cluster.client(0);
      }
      try {
        return request.apply(client);
      } catch (StatusRuntimeException | UncheckedExecutionException e) {
        close();
        if (System.nanoTime() - deadline > 0) {
          throw e;
        }
        if (Status.fromThrowable(e).getCode() == Status.Code.RESOURCE_EXHAUSTED) {
          freeSpace.run();
        }
      }
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
