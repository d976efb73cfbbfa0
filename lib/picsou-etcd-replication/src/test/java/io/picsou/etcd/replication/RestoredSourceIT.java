package io.picsou.etcd.replication;

import static io.picsou.etcd.replication.SnapshotIT.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code etcd.on.restore=fail}, the target keeps what its source has lost. */
@Tag("slow")
class RestoredSourceIT {
  private static final String[] FAIL_ON_RESTORE = {EtcdConfig.ON_RESTORE, "fail"};

  private static final String HISTORY = "picsou/applied/history/" + LogCopy.LOG;

  @TempDir Path directory;
  private EtcdCluster from;
  private EtcdCluster to;
  private EtcdClient source;
  private EtcdClient target;
  private LogCopy copy;

  /** A replica that has stopped before the backup, and so cannot see the restore itself. */
  private LogCopy lagging;

  private Path empty;
  private Path backup;
  private Map<String, String> replicated;

  @BeforeEach
  void start() {
    from = EtcdCluster.start(directory.resolve("from"), 1);
    to = EtcdCluster.start(directory.resolve("to"), 1);
    source = from.client(0);
    target = to.client(0);
    empty = directory.resolve("empty");
    backup = directory.resolve("backup");
    Etcdctl.save(from, empty);
    source.put("old", "1");
    copy = new LogCopy(from, 0, to, FAIL_ON_RESTORE).start();
    awaitEqual();
    await().until(() -> copy.offset().sequence() > 0 && source.content().containsKey(HISTORY));
    lagging = copy.with(from, 0, null, FAIL_ON_RESTORE);
    Etcdctl.save(from, backup);
    write("lost", 5);
    awaitEqual();
    replicated = data(target);
  }

  @AfterEach
  void stop() {
    copy.close();
    lagging.close();
    source.close();
    target.close();
    from.close();
    to.close();
  }

  private void write(String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      source.put(prefix + i, "1");
    }
  }

  private void restore(Path file, boolean sameId, String... flags) {
    from.restore(file, sameId, flags);
    source.close();
    source = from.client(0);
  }

  private void writeAndCompact() {
    write("new", 20);
    source.compact(source.revision());
  }

  private void awaitEqual() {
    await()
        .failFast(() -> assertThat(copy.failure()).isNull())
        .untilAsserted(() -> assertThat(data(target)).isEqualTo(data(source)));
  }

  private void assertStops(LogCopy replica) {
    await().until(() -> replica.failure() != null);
    assertThat(replica.failure()).hasMessageContaining("Replication has stopped");
    replica.close();
    assertThat(data(target)).isEqualTo(replicated);
  }

  @ParameterizedTest(name = "same cluster ID: {0}")
  @ValueSource(booleans = {true, false})
  void aRestoreStopsAllReplicasEvenAfterACompaction(boolean sameId) {
    restore(backup, sameId);
    assertStops(copy);
    assertStops(lagging.start());
    writeAndCompact();
    assertStops(copy.start());

    copy = copy.with(from, 0, to, EtcdConfig.ON_RESTORE, "snapshot").start();
    awaitEqual();
  }

  /** The marker in the backup has another numbering than the offset. */
  @ParameterizedTest(name = "writes after the restore: {0}")
  @ValueSource(ints = {0, 100})
  void aRestoreFromBeforeARenumberingStopsTheLog(int writes) {
    renumber();
    Path older = directory.resolve("older");
    Etcdctl.save(from, older);
    renumber();
    replicated = data(target);
    restore(older, true);
    write("after", writes);
    assertStops(copy.start());
  }

  /** Lets the log resume after a gap, and stops it. */
  private void renumber() {
    copy.close();
    source.put("gap" + source.revision(), "1");
    writeAndCompact();
    copy.start();
    awaitEqual();
    source.put("end" + source.revision(), "1");
    awaitEqual();
    copy.close();
  }

  @ParameterizedTest(name = "wiped: {0}")
  @ValueSource(booleans = {true, false})
  void aLinkThatIsDeployedAfterARestoreDoesNotStart(boolean isWiped) {
    copy.close();
    long begunAfter = isWiped ? 0 : source.revision();
    restore(isWiped ? empty : backup, true);
    long revision = source.revision();
    EtcdConfig config =
        EtcdConfig.of(
            Map.of(
                EtcdConfig.ENDPOINTS,
                from.endpoints(),
                EtcdConfig.ON_RESTORE,
                "fail",
                EtcdConfig.ON_COMPACTION,
                "snapshot"));
    try (EtcdLogReader reader =
        EtcdLogReader.open(config, EtcdReaderOptions.of("new"), EtcdOffset.START)) {
      reader.requireBegunLog(begunAfter);
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> reader.read(1, Duration.ofMillis(100)))
                  .hasMessageContaining("wiped"));
    }
    assertThat(source.revision()).isEqualTo(revision);
  }

  @Test
  void aWipeStopsTheLog() {
    restore(empty, true);
    assertStops(copy);
    assertThat(source.content()).isEmpty();
  }

  @Test
  void aWipeIsRecognizedEvenIfEtcdHasCompactedSince() {
    copy.close();
    restore(empty, true);
    writeAndCompact();
    assertStops(copy.start());
  }

  @Test
  @Tag("newer-etcd")
  void aBumpedRestoreStopsTheLog() {
    assumeTrue(Etcdctl.canBumpRevision(), "needs etcd 3.4.27, 3.5.10 or later");
    restore(backup, true, "--bump-revision=1000000000", "--mark-compacted");
    assertStops(copy);
  }

  @Test
  void aRestoreThatHasOvertakenTheOffsetAndCompactedItStopsTheLogUntilItIsAccepted() {
    copy.close();
    restore(backup, true);
    for (int i = 0; i < 50; i++) {
      source.grant(60); // Like a login, this advances the Raft index but not the revision.
    }
    writeAndCompact();
    assertStops(copy.start());

    String old = source.content().get(HISTORY);
    copy = copy.with(from, 0, to, EtcdConfig.ON_RESTORE, "snapshot").start();
    awaitEqual();
    await().until(() -> !old.equals(source.content().get(HISTORY)));
    copy.close();
    writeAndCompact();
    source.put("later", "1");
    copy = copy.with(from, 0, to, FAIL_ON_RESTORE).start();
    awaitEqual();
  }

  @Test
  void aReplicaWhoseOffsetIsInTheBackupStopsToo() {
    copy.close();
    restore(backup, true);
    write("new", 20);
    assertStops(lagging.start());
    assertStops(copy.start());
  }

  @Test
  void aRunningReplicaAcceptsARestoreThatLosesNothing() {
    String old = source.content().get(HISTORY);
    Path complete = directory.resolve("complete");
    Etcdctl.save(from, complete);
    restore(complete, true);
    await().until(() -> !old.equals(source.content().get(HISTORY)));
    copy.close();
    writeAndCompact();
    copy.start();
    awaitEqual();
  }

  /** Restarts the copy as one of some replicas that write heartbeats. */
  private LogCopy beating(int replica, int replicas) {
    copy.close();
    return copy.with(
            from,
            0,
            replica == 0 ? to : null,
            EtcdConfig.ON_RESTORE,
            "fail",
            EtcdConfig.HEARTBEAT_INTERVAL,
            "1000",
            EtcdConfig.UNREACHABLE_TIMEOUT,
            "8000")
        .asReplica(replica, replicas)
        .start();
  }

  private void awaitHeartbeats() {
    long revision = source.revision();
    await().until(() -> copy.offset().sequence() > revision);
  }

  private Path backUpBetweenHeartbeats() {
    awaitHeartbeats();
    Path idle = directory.resolve("idle");
    Etcdctl.save(from, idle);
    awaitHeartbeats();
    return idle;
  }

  @ParameterizedTest(name = "same cluster ID: {0}, writes: {1}")
  @CsvSource({"true,0", "false,1", "true,30"})
  void aRestoreThatLosesOnlyHeartbeatsKeepsTheTarget(boolean sameId, int writes) {
    copy = beating(0, 2);
    lagging = beating(1, 2);
    copy.start();
    restore(backUpBetweenHeartbeats(), sameId);
    String old = source.content().get(HISTORY);
    write("lost", writes);
    source.delete("old");
    awaitEqual();
    await().until(() -> lagging.starts() > 0 && !old.equals(source.content().get(HISTORY)));

    copy.close();
    source.put("restarted", "1");
    copy.start();
    awaitEqual();
    assertThat(lagging.failure()).isNull();
  }

  @Test
  @Tag("newer-etcd")
  void aBumpedRestoreThatLosesOnlyHeartbeatsKeepsTheTarget() {
    assumeTrue(Etcdctl.canBumpRevision(), "needs etcd 3.4.27, 3.5.10 or later");
    copy = beating(0, 1);
    restore(backUpBetweenHeartbeats(), true, "--bump-revision=1000000000", "--mark-compacted");
    source.delete("old");
    awaitEqual();
  }

  @Test
  void aLostDeletionAmongHeartbeatsStopsTheLog() {
    copy = beating(0, 1);
    Path idle = backUpBetweenHeartbeats();
    source.delete("old");
    awaitHeartbeats();
    awaitEqual();
    replicated = data(target);
    restore(idle, true);
    assertStops(copy);
  }

  /** The other replica may have delivered a write that this one has never seen. */
  @Test
  void lostHeartbeatsStopTheLogUnlessEveryReplicaConfirmsThem() {
    copy = beating(0, 2);
    restore(backUpBetweenHeartbeats(), true);
    source.delete("old");
    assertStops(copy);
  }

  /** Older releases have recorded no position, so an earlier restore looks like a recent one. */
  @Test
  void withoutEvidenceAGapStopsTheLogButRecordsNoRestore() {
    copy.close();
    source.delete(HISTORY);
    Path unrecorded = directory.resolve("unrecorded");
    Etcdctl.save(from, unrecorded);
    restore(unrecorded, true);
    writeAndCompact();
    copy =
        copy.with(
            from, 0, to, EtcdConfig.ON_RESTORE, "fail", EtcdConfig.UNREACHABLE_TIMEOUT, "3000");
    assertStops(copy.start());
    assertThat(source.content()).doesNotContainValue("restored");
  }

  @Test
  void aCompactionAloneDoesNotStopTheLog() {
    copy.close();
    source.delete("old");
    writeAndCompact();
    copy.start();
    awaitEqual();
  }

  @Test
  void aUserWhoMayNotStoreEvidenceTellsACompactionFromARestore() {
    write("many", 100);
    awaitEqual();
    replicated = data(target);
    copy.close();
    source.delete(HISTORY);
    source.delete("picsou/applied/timeline/a");
    Path past = directory.resolve("past");
    Etcdctl.save(from, past);
    restore(past, true);
    Etcdctl.addUser(
        from,
        "reader",
        List.of("picsou/applied/sources/a", "picsou/applied/snapshot/a"),
        List.of(""));
    Etcdctl.enableAuthentication(from);
    Map<String, String> root = Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");
    source.close();
    source = new EtcdClient(from.endpoint(0), root);
    copy =
        copy.with(
            from,
            0,
            null,
            EtcdConfig.ON_RESTORE,
            "fail",
            EtcdConfig.USER,
            "reader",
            EtcdConfig.PASSWORD,
            "secret");
    long idle = source.revision();
    copy.start();
    await()
        .failFast(() -> assertThat(copy.failure()).isNull())
        .until(() -> copy.offset().sequence() >= idle);
    copy.close();
    Path recent = directory.resolve("recent");
    Etcdctl.save(from, recent, "--user=root:secret");

    writeAndCompact();
    copy.start();
    await()
        .failFast(() -> assertThat(copy.failure()).isNull())
        .until(() -> copy.offset().shift() != null);
    copy.close();

    from.restore(recent, true);
    source.close();
    source = new EtcdClient(from.endpoint(0), root);
    writeAndCompact();
    writeAndCompact();
    assertStops(copy.start());
    assertThat(source.content()).containsValue("restored").doesNotContainKey(HISTORY);
  }
}
