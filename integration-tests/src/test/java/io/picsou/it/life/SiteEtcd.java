package io.picsou.it.life;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.SlowDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The three etcd members of a site, with slow disks and the user of docs/install.md. The test's own
 * requests go to the first member, and only the last one fails alone. Any thread may send requests,
 * but only one may inject faults.
 */
final class SiteEtcd implements AutoCloseable {
  static final int MEMBERS = 3;
  static final String USER = "picsou";
  static final String PASSWORD = "secret";

  private static final int LAST = MEMBERS - 1;
  private static final Map<String, String> ROOT =
      Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, PASSWORD);

  private final Path directory;
  private final EtcdCluster cluster;
  private final Map<Integer, Fault> faults = new TreeMap<>();
  private final AtomicReference<EtcdClient> client;
  private boolean full;

  SiteEtcd(Path directory) {
    this.directory = directory;
    cluster =
        EtcdCluster.startOnSlowDisks(
            directory,
            MEMBERS,
            SlowDisk.PRODUCTION,
            ROOT,
            "--bcrypt-cost=4",
            "--heartbeat-interval=200",
            "--election-timeout=2000");
    client = new AtomicReference<>(cluster.client(0));
  }

  void createUsers() {
    Etcdctl.addUser(cluster, USER, List.of(""), List.of());
    Etcdctl.enableAuthentication(cluster);
    reconnect();
  }

  List<String> endpoints() {
    return List.of(cluster.endpoints().split(","));
  }

  /** Sends a request once, and returns nothing if it fails. */
  <T> Optional<T> attempt(Function<EtcdClient, T> request) {
    try {
      return Optional.of(send(request));
    } catch (StatusRuntimeException | UncheckedExecutionException e) {
      return Optional.empty();
    }
  }

  /** Repeats an idempotent request until it succeeds. */
  <T> T call(Function<EtcdClient, T> request) {
    return Waits.retry("etcd answers in " + directory, () -> send(request));
  }

  private <T> T send(Function<EtcdClient, T> request) {
    EtcdClient used = client.get();
    try {
      return request.apply(used);
    } catch (StatusRuntimeException | UncheckedExecutionException e) {
      if (used.equals(client.get())
          && Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        reconnect();
      }
      throw e;
    }
  }

  /** A new client logs in again, so the test does not rely on how the product renews its token. */
  private void reconnect() {
    client.getAndSet(cluster.client(0)).close();
  }

  Keyspace read() {
    return call(Keyspace::read);
  }

  /** Compacts the history, unless it is compacted that far already. */
  void compact(long revision) {
    call(etcd -> {
      try {
        etcd.compact(revision);
      } catch (StatusRuntimeException e) {
        if (!e.getMessage().contains("has been compacted")) {
          throw e;
        }
      }
      return revision;
    });
  }

  boolean isFull() {
    return full;
  }

  /** Raises or disarms the alarm by which etcd enforces its quota. */
  void setFull(boolean full) {
    if (this.full != full) {
      AlarmRequest request =
          AlarmRequest.newBuilder()
              .setAction(
                  full ? AlarmRequest.AlarmAction.ACTIVATE : AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(1)
              .setAlarm(AlarmType.NOSPACE)
              .build();
      call(etcd -> Futures.getUnchecked(etcd.member().maintenanceAsync().alarm(request)));
      this.full = full;
    }
  }

  void failMember(Fault fault) {
    fail(LAST, fault);
  }

  void stallDisk() {
    cluster.disk(LAST).stall();
  }

  void failAll(Fault fault) {
    IntStream.range(0, MEMBERS).forEach(member -> fail(member, fault));
  }

  private void fail(int member, Fault fault) {
    if (fault == Fault.KILL) {
      cluster.kill(member);
      faults.put(member, fault);
    } else if (faults.putIfAbsent(member, fault) == null) {
      cluster.pause(member);
    }
  }

  boolean hasFrozenMember() {
    return faults.containsValue(Fault.FREEZE);
  }

  void recover() {
    cluster.disk(LAST).recover();
    membersWith(Fault.FREEZE).forEach(cluster::resume);
    cluster.restartAll(membersWith(Fault.KILL).toArray());
    faults.clear();
    setFull(false);
  }

  private IntStream membersWith(Fault fault) {
    return IntStream.range(0, MEMBERS).filter(member -> faults.get(member) == fault);
  }

  void replaceMember() {
    cluster.removeMember();
    faults.remove(LAST);
    cluster.disk(LAST).recover();
    cluster.addMember();
  }

  Path backUp(String name) {
    Path file = directory.resolve(name + ".db");
    return Waits.retry(
        "etcd saves " + file,
        () -> {
          Etcdctl.save(cluster, file);
          return file;
        });
  }

  /** Restores all members in place, with further flags of {@code snapshot restore}. */
  void restore(Path backup, String... flags) {
    cluster.disk(LAST).recover();
    cluster.restore(backup, /* sameId= */ true, flags);
    faults.clear();
    reconnect();
  }

  /** Starts a new cluster at the same addresses, with the same users. */
  void wipe() {
    cluster.disk(LAST).recover();
    cluster.wipe();
    faults.clear();
    full = false;
    createUsers();
  }

  @Override
  public void close() {
    client.get().close();
    cluster.close();
  }
}
