package io.picsou.it.connectors;

import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;

import io.etcd.jetcd.api.RequestOp;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Writers that send puts, deletes and transactions to a cluster until it reaches a given revision.
 * A writer moves to the next member when its own is unreachable. A transaction either puts the same
 * value into all keys of a group, or deletes them all. The seed determines each writer's requests.
 */
final class EtcdWorkload implements AutoCloseable {
  /** Keys under this prefix are written by transactions only: group/NUMBER/MEMBER. */
  static final String GROUPS = "group/";

  static final int GROUP_SIZE = 3;
  private static final int WRITERS = 8;
  private static final int KEYS = 2_000;

  private final List<String> endpoints;
  private final long lastRevision;
  private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
  private final List<Future<?>> writers = new ArrayList<>();

  /**
   * @param lastRevision the writers stop as soon as the cluster reaches this revision
   */
  EtcdWorkload(List<String> endpoints, long lastRevision, long seed) {
    this.endpoints = endpoints;
    this.lastRevision = lastRevision;
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      writers.add(threads.submit(() -> write(writer, new Random(seed + writer))));
    }
  }

  /** Waits until all writers have finished, and fails if one of them failed. */
  void await(int seconds) throws InterruptedException, ExecutionException, TimeoutException {
    threads.shutdown();
    for (Future<?> writer : writers) {
      writer.get(seconds, TimeUnit.SECONDS);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  private void write(int writer, Random random) {
    int member = writer % endpoints.size();
    long revision = 0;
    while (revision < lastRevision && !Thread.currentThread().isInterrupted()) {
      try (EtcdClient client = new EtcdClient(endpoints.get(member))) {
        while (revision < lastRevision) {
          revision = writeOnce(client, random);
        }
      } catch (StatusRuntimeException memberUnreachable) {
        member = (member + 1) % endpoints.size();
      }
    }
  }

  private static long writeOnce(EtcdClient client, Random random) {
    String key = "key/" + random.nextInt(KEYS);
    return switch (random.nextInt(10)) {
      case 0, 1, 2, 3, 4 -> client.put(key, Long.toHexString(random.nextLong()));
      case 5, 6 -> client.delete(key);
      default -> client.txn(group(random));
    };
  }

  private static List<RequestOp> group(Random random) {
    String group = GROUPS + random.nextInt(KEYS / 10) + "/";
    String value = Long.toHexString(random.nextLong());
    boolean delete = random.nextInt(4) == 0;
    return IntStream.range(0, GROUP_SIZE)
        .mapToObj(i -> delete ? deleteOp(group + i) : putOp(group + i, value))
        .toList();
  }
}
