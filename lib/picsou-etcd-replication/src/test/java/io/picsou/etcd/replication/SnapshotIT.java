package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A log that resumes with snapshots, from one real cluster to another. */
@Execution(ExecutionMode.CONCURRENT)
class SnapshotIT {
  @TempDir Path directory;
  private EtcdCluster from;
  private EtcdCluster to;
  private EtcdClient source;
  private EtcdClient target;
  private LogCopy copy;

  @BeforeEach
  void start() {
    from = EtcdCluster.start(directory.resolve("from"), 1);
    to = EtcdCluster.start(directory.resolve("to"), 1);
    source = new EtcdClient(from.endpoint(0));
    target = new EtcdClient(to.endpoint(0));
    copy = new LogCopy(from, 0, to);
  }

  @AfterEach
  void stop() {
    copy.close();
    source.close();
    target.close();
    from.close();
    to.close();
  }

  private void fill(int keys, int bytes) {
    for (int i = 0; i < keys; i++) {
      source.put(String.format(Locale.ROOT, "k%04d", i), i + "x".repeat(bytes));
    }
  }

  static Map<String, String> data(EtcdClient client) {
    Map<String, String> content = client.content();
    content.keySet().removeIf(key -> key.startsWith("picsou/"));
    return content;
  }

  private void awaitEqual() {
    Awaitility.await()
        .failFast(() -> assertThat(copy.failure()).isNull())
        .untilAsserted(() -> assertThat(data(target)).isEqualTo(data(source)));
  }

  private void compact() {
    source.compact(source.revision());
  }

  @Test
  void startsOnAClusterThatIsCompactedToItsCurrentRevision() {
    fill(300, 3_000);
    source.delete("k0007");
    compact();
    copy.start();
    awaitEqual();
    source.put("later", "1");
    source.delete("k0008");
    awaitEqual();
    assertThat(copy.starts()).isEqualTo(1);
  }

  /** Release 1.9.0 has written such a marker in a JVM with the Persian locale, and then failed. */
  @Test
  void continuesAfterAMarkerWithLocalDigits() {
    fill(300, 3_000);
    compact();
    copy.start();
    awaitEqual();
    String key = "picsou/applied/snapshot/" + LogCopy.LOG;
    Awaitility.await()
        .until(() ->
            SnapshotMarker.find(source.get(key).getValue())
                .filter(SnapshotMarker::isEnd)
                .isPresent());
    copy.close();

    SnapshotMarker last = SnapshotMarker.parse(source.get(key).getValue());
    String format = "v1 start=%d shift=%d bytes=%d keys=%s from=";
    source.put(
        key,
        String.format(
            Locale.forLanguageTag("fa-IR"), format, 0, last.shift(), 262_144, last.keys()));
    source.put("later", "1");
    copy.start();
    awaitEqual();
    Awaitility.await().until(() -> source.get(key).getValue().toStringUtf8().matches("[ -~]+ end"));
  }

  @Test
  void resumesAfterACompactionThatItMissed() {
    fill(20, 10);
    copy.start();
    awaitEqual();
    copy.close();
    assertThat(copy.offset().shift()).isNull();

    source.delete("k0001");
    source.put("k0002", "new");
    source.put("more", "1");
    compact();
    copy.start();
    awaitEqual();
    assertThat(copy.offset().shift()).isNotNull();

    copy.close();
    source.put("k0003", "new");
    copy.start();
    awaitEqual();
    assertThat(copy.starts()).isEqualTo(1);
  }

  @Test
  void resumesAfterTheSourceWasRestored() {
    copy = new LogCopy(from, 0, to, EtcdConfig.ON_RESTORE, "snapshot");
    fill(20, 10);
    copy.start();
    awaitEqual();
    Path backup = directory.resolve("backup");
    Etcdctl.save(from, backup);
    source.put("lost", "1");
    source.delete("k0001");
    awaitEqual();
    from.restore(backup, true);
    source.put("other", "1");
    source.put("k0002", "other");
    awaitEqual();
    assertThat(data(target)).containsKey("k0001").doesNotContainKey("lost");
  }

  @Test
  @Tag("slow")
  void completesWhileEtcdKeepsCompacting() throws Exception {
    fill(500, 5_000);
    AtomicBoolean done = new AtomicBoolean();
    Thread compactions =
        new Thread(() -> {
          try (EtcdClient client = new EtcdClient(from.endpoint(0))) {
            for (int i = 0; !done.get(); i++) {
              client.put(String.format(Locale.ROOT, "k%04d", i % 600), "new" + i);
              if (i % 20 == 0) {
                client.compact(client.revision());
              }
              Thread.sleep(10);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    compactions.start();
    copy.start();
    try {
      Awaitility.await()
          .failFast(() -> assertThat(copy.failure()).isNull())
          .until(() -> data(target).size() >= 500);
    } finally {
      done.set(true);
      compactions.join();
    }
    awaitEqual();
  }

  /** Uses the largest value that fits into a transaction, and more deletes than fit into one. */
  @Tag("slow")
  @Test
  void chunksMayBeLargerThanATransaction() {
    for (int i = 0; i < 120; i++) {
      String prefix = String.format(Locale.ROOT, "old%03d/", i);
      source.txn(IntStream.range(0, 100).mapToObj(k -> EtcdClient.putOp(prefix + k, "1")).toList());
    }
    copy.start();
    awaitEqual();
    copy.close();
    source.deletePrefix("old");
    source.put("a", "x".repeat(1_572_000));
    source.put("b", "small");
    compact();
    copy.start();
    awaitEqual();
  }

  /** etcd counts the comparisons of a transaction like its operations. */
  @Tag("slow")
  @Test
  void aChunkMayHaveManyKeysInManyIntervals() {
    for (int i = 0; i < 40; i++) {
      String prefix = String.format(Locale.ROOT, "%02d/", i);
      source.txn(IntStream.range(0, 100).mapToObj(k -> EtcdClient.putOp(prefix + k, "1")).toList());
    }
    compact();
    String excluded =
        IntStream.range(0, 80).mapToObj(i -> "x" + i + "/").collect(Collectors.joining(","));
    copy = new LogCopy(from, 0, to, EtcdConfig.EXCLUDE, excluded).start();
    awaitEqual();
  }

  /** The older source has treated the markers as empty entries, and kept its numbering. */
  @Tag("slow")
  @Test
  void aSourceOfAnOlderVersionJoinsTheOthersOnceItIsUpgraded() throws Exception {
    fill(5, 10);
    long before = source.revision();
    EtcdConfig config = ReaderRun.config(from.endpoint(0), EtcdConfig.ON_RESTORE, "snapshot");
    copy = new LogCopy(from, 0, to, EtcdConfig.ON_RESTORE, "snapshot");
    EtcdOffset position;
    try (EtcdLogReader old = EtcdLogReader.open(config, EtcdOffset.START)) {
      ReaderRun.entries(old, before - 1);
      compact();
      copy.start();
      awaitEqual();
      copy.close();
      long last = source.revision() - 1;
      ReaderRun.entries(old, last);
      position = old.offset(last);
    }
    try (EtcdLogReader upgraded =
        EtcdLogReader.open(config, EtcdReaderOptions.of(LogCopy.LOG), position)) {
      Entry next = ReaderRun.entries(upgraded, 1).get(0);
      assertThat(next.isStart()).isTrue();
      assertThat(copy.entries).containsKey(next.sequence());
    }
  }

  @Tag("slow")
  @Test
  void repeatsSnapshotsIfConfigured() {
    fill(3, 10);
    copy = new LogCopy(from, 0, to, EtcdConfig.SNAPSHOT_INTERVAL, "300").start();
    Awaitility.await()
        .failFast(() -> assertThat(copy.failure()).isNull())
        .until(() -> copy.starts() >= 3);
    awaitEqual();
    assertThat(copy.offset().shift()).as("nothing was missed").isNull();

    source.delete("picsou/applied/snapshot/" + LogCopy.LOG);
    long before = copy.starts();
    Awaitility.await("snapshots without the last marker").until(() -> copy.starts() >= before + 3);
  }

  @Test
  void continuesTheIntervalOfAnEarlierTask() {
    fill(3, 10);
    String key = "picsou/applied/interval/" + LogCopy.LOG;
    long began = System.currentTimeMillis() - 3_600_000;
    source.put(key, "v1 " + began);
    copy = new LogCopy(from, 0, to, EtcdConfig.SNAPSHOT_INTERVAL, "3600000").start();

    Awaitility.await("the next interval begins").until(() -> source.get(key).getVersion() == 2);
    awaitEqual();
    Awaitility.await().until(() -> copy.starts() == 1);
  }

  @Test
  void beginsASnapshotWhenAskedTo() {
    fill(3, 10);
    copy.start();
    awaitEqual();
    assertThat(copy.starts()).isZero();
    String marker = "picsou/applied/snapshot/" + LogCopy.LOG;

    source.put(marker, "begin");
    Awaitility.await("the first").until(() -> copy.starts() == 1);
    copy.close();
    source.put(marker, "begin");
    copy.start();
    Awaitility.await("after a restart").until(() -> copy.starts() == 2);
    source.delete(marker);
    Awaitility.await("in place of a deleted marker").until(() -> copy.starts() == 3);
    fill(3, 20);
    awaitEqual();
  }

  /** Somebody tidies up below {@code picsou/}, or asks for snapshots all the time. */
  @Test
  @Tag("slow")
  void completesAlthoughItsMarkerIsRemovedMidway() {
    fill(300, 3_000);
    compact();
    String marker = "picsou/applied/snapshot/" + LogCopy.LOG;
    copy.start();
    for (int i = 0; i < 6; i++) {
      // This is what the last round has left. A read could already see the next snapshot's end.
      String old = i > 0 && i % 2 == 0 ? "Begin!" : null;
      Awaitility.await().until(() -> !Objects.equals(source.content().get(marker), old));
      if (i % 2 == 0) {
        source.delete(marker);
      } else {
        source.put(marker, "Begin!");
      }
      source.put(String.format(Locale.ROOT, "k%04d", i * 50), "new");
    }
    Awaitility.await()
        .untilAsserted(() -> assertThat(source.content().get(marker)).endsWith("end"));
    awaitEqual();
  }

  /** The offset is from before a snapshot that was begun with the old settings. */
  @Test
  @Tag("slow")
  void resumesAfterItsKeyFilterHasChanged() {
    fill(5, 10);
    copy.start();
    awaitEqual();
    copy.close();
    source.put("picsou/applied/snapshot/" + LogCopy.LOG, "begin");
    try (LogCopy other = new LogCopy(from, 0, null).start()) {
      Awaitility.await().until(() -> other.starts() == 1);
    }
    source.put("x/1", "1");

    copy = copy.with(from, 0, to, EtcdConfig.EXCLUDE, "x/").start();
    source.put("k0001", "new");
    Awaitility.await()
        .failFast(() -> assertThat(copy.failure()).isNull())
        .until(() -> "new".equals(data(target).get("k0001")));
    assertThat(data(target)).doesNotContainKey("x/1").hasSize(5);
  }

  @Test
  void aSnapshotBringsTheOldKeysOfNewPrefixes() {
    copy = new LogCopy(from, 0, to, EtcdConfig.INCLUDE, "a/").start();
    source.put("b/1", "1");
    source.put("a/1", "1");
    Awaitility.await().until(() -> data(target).containsKey("a/1"));
    copy.close();

    copy = copy.with(from, 0, to, EtcdConfig.INCLUDE, "a/,b/").start();
    source.put("picsou/applied/snapshot/" + LogCopy.LOG, "begin");
    awaitEqual();
  }

  /** Both have offsets and belong to one connector, so the later settings count. */
  @Tag("slow")
  @Test
  void sourcesWithDifferentKeyFiltersDoNotFightForever() {
    fill(5, 10);
    copy.start();
    awaitEqual();
    try (LogCopy other =
        copy.with(from, 0, null, EtcdConfig.SNAPSHOT_INTERVAL, "300", EtcdConfig.EXCLUDE, "x/")) {
      other.start();
      Awaitility.await().until(() -> copy.failure() != null || other.failure() != null);
      assertThat(other.failure()).isNull();
      assertThat(copy.failure()).hasMessageContaining("selects different keys");
    }
  }

  /** Its snapshot would send back what the sink has written. */
  @Test
  void continuesIfARequestedSnapshotIsImpossible() {
    source.put("picsou/applied/other", "5");
    copy.start();
    source.put("picsou/applied/snapshot/" + LogCopy.LOG, "begin");
    source.delete("picsou/applied/snapshot/" + LogCopy.LOG);
    fill(3, 10);
    awaitEqual();
    assertThat(copy.starts()).isZero();
  }

  @Test
  void refusesToOverwriteForeignKeys() {
    fill(5, 10);
    compact();
    target.put("theirs", "1");
    copy.start();
    Awaitility.await().until(() -> copy.failure() != null);
    assertThat(copy.failure()).hasMessageContaining("theirs").hasMessageContaining("replace");
    assertThat(data(target)).isEqualTo(Map.of("theirs", "1"));

    copy.close();
    copy = new LogCopy(from, 0, to, EtcdConfig.FOREIGN_KEYS, SettingValues.REPLACE).start();
    awaitEqual();
  }

  /** They are written while the log is applied, so the sink knows whose they are. */
  @Test
  @Tag("slow")
  void keepsForeignKeys() {
    fill(5, 10);
    copy.start();
    awaitEqual();
    target.put("local/x", "theirs");
    source.put("more", "1");
    Awaitility.await().until(() -> data(target).containsKey("more"));
    copy.close();
    copy.start();
    source.put("picsou/applied/snapshot/" + LogCopy.LOG, "begin");
    source.delete("k0001");
    Awaitility.await().until(() -> copy.starts() == 1 && !data(target).containsKey("k0001"));
    Map<String, String> expected = data(source);
    expected.put("local/x", "theirs");
    Awaitility.await().untilAsserted(() -> assertThat(data(target)).isEqualTo(expected));
    source.put("local/x", "ours");
    Awaitility.await().until(() -> copy.failure() != null);
    assertThat(copy.failure()).hasMessageContaining("another client has written to local/x");
    assertThat(data(target)).isEqualTo(expected);
  }

  /** Clients have moved to the target, and the old source comes back. */
  @Test
  void changesNothingOnceClientsWriteToTheTarget() {
    fill(5, 10);
    copy.start();
    awaitEqual();
    copy.close();
    target.put("z", "1");
    Map<String, String> before = data(target);
    source.put("a", "unsent");
    source.delete("k0001");
    compact();
    copy.start();
    Awaitility.await().until(() -> copy.failure() != null);
    assertThat(copy.failure()).hasMessageContaining("another client has written to z");
    assertThat(data(target)).isEqualTo(before);
  }
}
