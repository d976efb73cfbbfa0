package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.history.OwnRevisions;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins during a paced snapshot that would take two and a half minutes. */
@Tag("slow")
@Tag("ci")
class PacedSnapshotIT {
  private static final String MARKER = "picsou/applied/snapshot/a";

  @TempDir Path directory;
  private EtcdCluster from;
  private EtcdCluster to;
  private EtcdClient source;
  private EtcdClient target;
  private LogCopy copy;

  private static String[] settings(Duration interval) {
    return new String[] {
      EtcdConfig.SNAPSHOT_INTERVAL,
      Long.toString(interval.toMillis()),
      EtcdConfig.HEARTBEAT_INTERVAL,
      "1000",
      EtcdConfig.ON_RESTORE,
      "fail"
    };
  }

  @BeforeEach
  void start() {
    from = EtcdCluster.start(directory.resolve("from"), 1);
    to = EtcdCluster.start(directory.resolve("to"), 1);
    source = from.client(0);
    target = to.client(0);
    long lease = source.grant(3_600);
    for (int i = 0; i < 160; i++) {
      source.put(String.format(Locale.ROOT, "k%03d", i), "x".repeat(60_000), lease);
    }
    source.put("picsou/applied/interval/a", "v1 1");
    copy = new LogCopy(from, 0, to, settings(Duration.ofDays(1))).start();
    awaitMarker(each -> each.isPaced() && !each.isFirst());
    writeAndAwait("first");
  }

  @AfterEach
  void stop() {
    copy.close();
    source.close();
    target.close();
    from.close();
    to.close();
  }

  private SnapshotMarker marker() {
    return source.count(MARKER) == 0
        ? null
        : SnapshotMarker.find(source.get(MARKER).getValue()).orElse(null);
  }

  private SnapshotMarker awaitMarker(Predicate<SnapshotMarker> condition) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .failFast(() -> assertThat(copy.failure()).isNull())
        .ignoreExceptions()
        .until(this::marker, each -> each != null && condition.test(each));
  }

  private void writeAndAwait(String key) {
    source.put(key, "1");
    await().until(() -> target.count(key) == 1);
  }

  @Test
  void writesOvertakeItAndARestartContinuesIt() {
    long start = marker().start();
    copy.close();
    copy.start();
    writeAndAwait("second");
    assertThat(marker()).matches(each -> each.isPaced() && !each.isEnd());

    copy.close();
    copy = copy.with(from, 0, to, settings(Duration.ofSeconds(20))).start();

    assertThat(awaitMarker(SnapshotMarker::isEnd).start()).isEqualTo(start);
  }

  @Test
  void aHigherLowestRateEndsItSooner() {
    long start = marker().start();
    copy.close();
    copy = copy.with(from, 0, to, EtcdConfig.SNAPSHOT_MIN_RATE, "100000000").start();

    assertThat(awaitMarker(SnapshotMarker::isEnd).start()).isEqualTo(start);
  }

  @Test
  void aQueueWithAscendingKeysDoesNotOutrunIt() {
    for (int i = 0; i < 100; i++) {
      source.put(String.format(Locale.ROOT, "queue%03d", i), "x".repeat(60_000));
    }

    awaitMarker(each -> each.from().toStringUtf8().startsWith("k1"));
  }

  @Test
  void aRequestRunsAtFullSpeedAndTheNextIntervalLeavesTimeForPacing() {
    source.put(MARKER, "begin");

    assertThat(awaitMarker(SnapshotMarker::isEnd).isPaced()).isFalse();
    long began =
        await()
            .until(
                () -> StoredNumber.decode(source.get("picsou/applied/interval/a").getValue()),
                each -> each > 1);
    assertThat(Duration.ofMillis(System.currentTimeMillis() - began))
        .isBetween(Duration.ofMinutes(4), Duration.ofMinutes(10));
  }

  @Test
  void aReplicaThatHasMissedRevisionsDoesNotWaitForIt() {
    source.compact(source.get("first").getModRevision() - 1);

    try (LogCopy late = new LogCopy(from, 0, null, settings(Duration.ofDays(1))).start()) {
      assertThat(awaitMarker(SnapshotMarker::isEnd).isPaced()).isFalse();
      await().until(() -> late.starts() > 0);
    }
  }

  @Test
  void theStandbyTellsItFromAClientsWrite() throws InterruptedException {
    EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, to.endpoints()));
    SinkKeys keys = new SinkKeys(config.appliedPrefix(), "a");
    ByteString time = CopyAge.key(config, keys.checkpoint());
    try (KvClient standby = new KvClient(config, Duration.ofSeconds(30))) {
      awaitAppliedChunk();
      OptionalLong before = OwnRevisions.countOtherWrites(standby, keys, time);
      awaitAppliedChunk();
      assertThat(OwnRevisions.countOtherWrites(standby, keys, time)).isEqualTo(before);

      // One of these may share a transaction with a heartbeat.
      writeAndAwait("second");
      writeAndAwait("third");
      awaitAppliedChunk();
      assertThat(OwnRevisions.countOtherWrites(standby, keys, time)).isNotEqualTo(before);
    }
  }

  private void awaitAppliedChunk() {
    SnapshotMarker before = marker();
    awaitMarker(each -> !each.equals(before));
    long revision = source.revision();
    await().until(() -> copy.offset().sequence() >= revision);
  }

  @Test
  void aRestoreThatLosesOnlyItsMarkersAndTtlsIsAccepted() {
    Etcdctl.save(from, directory.resolve("backup"));
    awaitAppliedChunk();

    from.restore(directory.resolve("backup"), true);

    awaitMarker(SnapshotMarker::isEnd);
    writeAndAwait("second");
  }
}
