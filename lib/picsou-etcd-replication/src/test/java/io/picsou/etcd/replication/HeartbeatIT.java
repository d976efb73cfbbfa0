package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.codec.StoredNumber;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Heartbeats on their way from one cluster to another, without Kafka. */
@Tag("slow")
class HeartbeatIT {
  private static final String INTERVAL = EtcdConfig.HEARTBEAT_INTERVAL;
  private static final String HEARTBEAT = "picsou/applied/heartbeat/a";

  @TempDir private Path directory;
  private EtcdCluster a;
  private EtcdCluster b;
  private EtcdClient source;
  private EtcdClient target;

  @BeforeEach
  void start() {
    a = EtcdCluster.start(directory.resolve("a"), 1);
    b = EtcdCluster.start(directory.resolve("b"), 1);
    source = a.client(0);
    target = b.client(0);
    source.put("key", "value");
  }

  @AfterEach
  void stop() {
    source.close();
    target.close();
    a.close();
    b.close();
  }

  @Test
  void replicasShareTheHeartbeatsAndReadIdenticalEntries() {
    long begin = System.currentTimeMillis();
    try (LogCopy first = new LogCopy(a, 0, b, INTERVAL, "1000").start();
        LogCopy second = new LogCopy(a, 0, null, INTERVAL, "1000").start();
        LogCopy silent = new LogCopy(a, 0, null).start()) {
      eventually(() -> time() > begin + 4_000);
      first.close();
      for (LogCopy other : List.of(second, silent)) {
        eventually(() -> other.offset().sequence() >= first.offset().sequence());
        other.close();
        first.entries.forEach((sequence, entry) ->
            assertThat(other.entries.get(sequence)).usingRecursiveComparison().isEqualTo(entry));
      }
      assertThat(source.get(HEARTBEAT).getVersion())
          .isLessThanOrEqualTo(2 + (System.currentTimeMillis() - begin) / 1_000);
    }
  }

  @Test
  void turningHeartbeatsOffMakesTheAgeUnknown() {
    LogCopy on = new LogCopy(a, 0, b, INTERVAL, "1000", EtcdConfig.LEASES, "false").start();
    try (on) {
      eventually(() -> time() > 0);
    }
    try (LogCopy off = on.with(a, 0, b, INTERVAL, "0", EtcdConfig.LEASES, "false").start()) {
      eventually(() -> time() == 0);
      assertThat(source.count(HEARTBEAT)).isZero();
      assertThat(off.failure()).isNull();
    }
  }

  @Test
  void anIncompleteCopyIgnoresHeartbeats() {
    target.put("picsou/applied/state/a", "v1 incomplete");
    try (LogCopy copy = new LogCopy(a, 0, b, INTERVAL, "1000").start()) {
      eventually(() -> source.count(HEARTBEAT) > 0);
      source.put("later", "value");
      eventually(() -> target.count("later") > 0);
      assertThat(time()).isNegative();

      source.put("picsou/applied/snapshot/a", "begin");
      eventually(() -> time() > 0);
      assertThat(copy.failure()).isNull();
    }
  }

  @Test
  void twoWayReplicationDoesNotEchoHeartbeats() {
    try (LogCopy forth =
            new LogCopy("a", a, 0, b, INTERVAL, "2000", EtcdConfig.FORWARD_APPLIED, "false")
                .start();
        LogCopy back =
            new LogCopy("b", b, 0, a, INTERVAL, "2000", EtcdConfig.FORWARD_APPLIED, "false")
                .start()) {
      long settled = System.currentTimeMillis() + 6_000;
      eventually(() -> time() > settled);
      long begin = System.currentTimeMillis();
      long before = source.revision();
      eventually(() -> time() > begin + 10_000);

      // In each interval, a cluster gets its own heartbeat, and the time of the other's.
      assertThat(source.revision() - before)
          .isLessThanOrEqualTo(2 * (2 + (System.currentTimeMillis() - begin) / 2_000));
      assertThat(List.of(forth, back)).allMatch(copy -> copy.failure() == null);
    }
  }

  @Test
  void aUserWhoMayNotWriteHeartbeatsKeepsReplicating() {
    Etcdctl.addUser(a, "reader", List.of("app/"), List.of(""));
    Etcdctl.enableAuthentication(a);
    String[] settings = {
      INTERVAL, "1000", EtcdConfig.USER, "reader", EtcdConfig.PASSWORD, "secret"
    };
    try (LogCopy copy = new LogCopy(a, 0, null, settings).start()) {
      await()
          .during(Duration.ofSeconds(3))
          .atMost(Duration.ofMinutes(1))
          .until(() -> copy.offset().sequence() == 1);
      Etcdctl.ctl(a, "--user=reader:secret", "put", "app/key", "value");

      eventually(() -> copy.offset().sequence() == 2);
      assertThat(copy.failure()).isNull();
    }
  }

  /** Returns the time that the target has stored, or -1 if there is none. */
  private long time() {
    return target.content("picsou/applied/!leases/a/source/time").values().stream()
        .mapToLong(value -> StoredNumber.decode(EtcdClient.bytes(value)))
        .findAny()
        .orElse(-1);
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}
