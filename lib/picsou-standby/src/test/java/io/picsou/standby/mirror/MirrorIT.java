package io.picsou.standby.mirror;

import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static io.picsou.standby.mirror.TwoClusters.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.BusyClients;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.RescueFile;
import io.picsou.standby.failover.Site;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import io.picsou.standby.planner.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mirrors one etcd cluster into another. The tests share both clusters, and each uses its own
 * prefix.
 */
class MirrorIT {
  private static final int BATCH = 100;

  @TempDir static Path directory;
  private static TwoClusters both;

  @BeforeAll
  static void start() {
    both = TwoClusters.start(directory, 1);
  }

  @AfterAll
  static void stop() {
    both.close();
  }

  private static void fill(String prefix, int keys) {
    for (int first = 0; first < keys; first += BATCH) {
      List<RequestOp> puts =
          IntStream.range(first, Math.min(keys, first + BATCH))
              .mapToObj(i -> putOp(prefix + i, "v" + i))
              .toList();
      both.source.txn(puts);
    }
  }

  @Test
  void copiesACompactedClusterAndFollowsIt() throws Exception {
    fill("live/", 5_000);
    both.source.compact(both.source.delete("live/7"));
    try (MirrorRun mirror = MirrorRun.start(both.below("live/"))) {
      both.awaitEqual("live/");
      both.source.put("live/new", "1");
      both.source.txn(
          List.of(putOp("live/new", "2"), deleteOp("live/8"), putOp("live/9", "other")));
      both.awaitEqual("live/");
      assertThat(data(both.target, "live/")).hasSize(4_999).containsEntry("live/new", "2");
      assertThat(mirror.progress().outage()).isNull();
    }
  }

  @Test
  void resumesAfterACompactionAndWritesOnlyWhatDiffers() throws Exception {
    fill("gap/", 2_000);
    MirrorRun.sync(both.below("gap/"));
    both.source.delete("gap/5");
    both.source.put("gap/6", "other");
    both.source.put("gap/new", "1");
    both.source.compact(both.source.delete("gap/7"));
    long before = both.target.revision();
    assertThat(MirrorRun.sync(both.below("gap/"))).anyMatch(line -> line.contains("compacted"));
    both.assertEqual("gap/");
    assertThat(both.target.revision() - before).as("transactions").isLessThan(10);
  }

  @Test
  void mirrorsOnePrefixToAnother() throws Exception {
    fill("shop/a/", 10);
    fill("shop/b/", 10);
    both.target.put("elsewhere", "stays");
    MirrorRun.sync(
        MirrorRun.settings(both.from.endpoints(), both.to.endpoints(), "shop/a/", "copy/"));
    assertThat(data(both.target, "copy/")).hasSize(10).containsEntry("copy/3", "v3");
    assertThat(data(both.target, "shop/")).isEmpty();
    assertThat(both.target.content()).containsEntry("elsewhere", "stays");
  }

  @Test
  void refusesATargetWithOtherKeysAndChangesNothing() throws Exception {
    fill("full/", 10);
    both.target.put("full/3", "v3");
    both.target.put("full/4", "not v4");
    both.target.put("full/mine", "1");
    Map<String, String> before = data(both.target, "full/");
    assertThatThrownBy(() -> MirrorRun.sync(both.below("full/")))
        .isInstanceOf(ForeignKeysException.class)
        .hasMessageContaining("full/4, full/mine");
    assertThat(both.target.content()).doesNotContainKey("picsou/mirror/full/");
    assertThat(data(both.target, "full/")).isEqualTo(before);

    MirrorRun.sync(MirrorRun.replacing(both.below("full/")));
    both.assertEqual("full/");
  }

  @Test
  void startsOnATargetThatHasTheSameKeys() throws Exception {
    fill("same/", 10);
    both.target.put("same/3", "v3");
    MirrorRun.sync(both.below("same/"));
    both.assertEqual("same/");
  }

  @Test
  void stopsWhenClientsHaveWrittenToTheTarget() throws Exception {
    fill("over/", 10);
    MirrorRun.sync(both.below("over/"));
    both.target.put("over/3", "after the fail-over");
    both.source.put("over/4", "late");
    Map<String, String> before = data(both.target, "over/");
    assertThatThrownBy(() -> MirrorRun.sync(both.below("over/")))
        .isInstanceOf(ForeignKeysException.class)
        .hasMessageContaining("over/3");
    assertThat(data(both.target, "over/")).isEqualTo(before);

    MirrorRun.sync(MirrorRun.replacing(both.below("over/")));
    both.assertEqual("over/");
  }

  @Test
  void aRunningMirrorStopsAtAForeignWrite() throws Exception {
    fill("run/", 10);
    MirrorRun mirror = MirrorRun.start(both.below("run/"));
    both.awaitEqual("run/");
    both.target.put("elsewhere", "does not matter");
    both.source.put("run/3", "1");
    both.awaitEqual("run/");
    both.target.put("run/3", "after the fail-over");
    assertThatThrownBy(mirror::await)
        .isInstanceOf(ForeignKeysException.class)
        .hasMessageContaining("run/3");
  }

  /**
   * The mirror checks only once per second, so it usually writes again before it detects the key.
   */
  @Test
  void stopsAgainAfterACompactionOfTheTarget() throws Exception {
    fill("again/", 10);
    MirrorRun mirror = MirrorRun.start(both.below("again/"));
    both.awaitEqual("again/");
    both.target.put("again/theirs", "1");
    both.source.put("again/3", "1");
    assertThatThrownBy(mirror::await).isInstanceOf(ForeignKeysException.class);
    both.target.compact(both.target.put("elsewhere", "does not matter"));

    assertThatThrownBy(() -> MirrorRun.sync(both.below("again/")))
        .isInstanceOf(ForeignKeysException.class)
        .hasMessageContaining("again/theirs");
  }

  @Tag("slow")
  @Test
  void splitsWhatIsTooLargeForOneTransaction() throws Exception {
    String value = "x".repeat(1_400_000);
    both.source.put("large/1", value);
    both.source.put("large/2", value);
    fill("large/" + "long".repeat(50), 7_000);
    try (MirrorRun mirror = MirrorRun.start(both.below("large/"))) {
      both.awaitEqual("large/");
      Awaitility.await().until(() -> mirror.progress().written() == 7_002);
      long before = both.target.revision();
      both.source.deletePrefix("large/");
      both.awaitEqual("large/");
      assertThat(both.target.revision()).isGreaterThan(before + 1);
    }
  }

  @Test
  void ofTwoInstancesOneIsActiveAndTheOtherTakesOver() throws Exception {
    fill("two/", 10);
    List<MirrorRun> mirrors = new ArrayList<>();
    mirrors.add(MirrorRun.start(both.below("two/")));
    both.awaitEqual("two/");
    mirrors.add(MirrorRun.start(both.below("two/")));
    Awaitility.await()
        .until(() -> mirrors.get(1).progress().phase() == MirrorProgress.Phase.WAITING);
    mirrors.get(0).close();
    both.source.put("two/new", "1");
    both.awaitEqual("two/");
    mirrors.get(1).close();
  }

  @Test
  void theCopyOfAFasterInstanceIsNotTakenForForeignWrites() throws Exception {
    fill("race/", 10);
    MirrorSettings settings = both.below("race/");
    Replication overtaken =
        new Replication() {
          @Override
          public void checkPlan(Request request, List<Step> steps) {
            if (steps.size() == 1 && steps.get(0) instanceof Step.Seed) {
              assertThatCode(() -> MirrorRun.sync(settings)).doesNotThrowAnyException();
              both.source.put("race/0", "newer");
            }
          }

          @Override
          public List<RequestOp> resetCheckpointOperations(long savedRevision) {
            throw new IllegalStateException("interrupted before the copy");
          }
        };
    MirrorContext context = new MirrorContext(() -> false, line -> {});
    ByteString prefix = settings.range().prefix();
    Path rescue = directory.resolve("race");
    try (ClusterClient source = new ClusterClient(settings.source(), context, prefix);
        ClusterClient target = new ClusterClient(settings.target(), context, prefix)) {
      Site from = MirrorRoles.site(settings.source(), source, prefix);
      Site to = MirrorRoles.site(settings.target(), target, prefix);
      Executor slower =
          new Executor(from, to, overtaken, context::log, new RescueFile(rescue), Duration.ZERO);
      Request.Replicate start = new Request.Replicate(Consent.NONE, Trigger.START, 0);
      // The first run writes the source's role record, so that no conflict there reveals the race.
      assertThatThrownBy(() -> slower.run(start)).hasMessage("interrupted before the copy");
      slower.run(start);
    }

    assertThat(data(both.target, "race/")).hasSize(10);
    assertThat(rescue).doesNotExist();
  }

  @Test
  void refusesToMirrorIntoItsOwnSource() {
    assertThatThrownBy(() ->
            MirrorRun.sync(
                MirrorRun.settings(
                    both.from.endpoints(), both.from.endpoints(), "self/", "self/copy/")))
        .isInstanceOf(RsmException.class)
        .hasMessageContaining("the same cluster");
    assertThatThrownBy(() ->
            MirrorRun.sync(
                MirrorRun.settings(
                    both.from.endpoints() + "," + both.to.endpoints(),
                    both.to.endpoints(),
                    "",
                    "")))
        .isInstanceOf(RsmException.class)
        .hasMessageContaining("different clusters");
  }

  @Test
  void refusesToRunBothWays() throws Exception {
    fill("round/", 10);
    MirrorSettings back =
        MirrorRun.settings(both.to.endpoints(), both.from.endpoints(), "round/", "round/");
    try (MirrorRun mirror = MirrorRun.start(both.below("round/"))) {
      both.awaitEqual("round/");
      assertThatThrownBy(() -> MirrorRun.sync(back)).hasMessageContaining("runs the other way");
      assertThat(mirror.progress().outage()).isNull();
    }
    MirrorRun.sync(back);
  }

  @Test
  void anInstanceThatWasReplacedCannotWrite() throws Exception {
    MirrorSettings settings = both.below("fence/");
    MirrorCheckpoint checkpoint =
        MirrorCheckpoint.parse(
            "v1 revision=7:0000000000000000 copied=all cluster=1 prefix=fence/ lease=1 from=a0:1");
    MirrorContext context = new MirrorContext(() -> false, line -> {});
    try (ClusterClient one =
            new ClusterClient(settings.target(), context, settings.range().toPrefix());
        ClusterClient other =
            new ClusterClient(settings.target(), context, settings.range().toPrefix())) {
      MirrorWriter frozen =
          new MirrorWriter(one, one, settings.target(), settings.range(), context);
      frozen.readCheckpoint();
      frozen.write(checkpoint, change("fence/a", "1"));
      MirrorWriter active =
          new MirrorWriter(other, other, settings.target(), settings.range(), context);
      active.readCheckpoint();
      active.write(checkpoint.heldBy(2), new ChangeSet());
      assertThatThrownBy(() -> frozen.write(checkpoint, change("fence/a", "2")))
          .isInstanceOf(MirrorWriter.TakenOverException.class);
      assertThat(data(both.target, "fence/")).containsEntry("fence/a", "1");
    }
  }

  private static ChangeSet change(String key, String value) {
    ChangeSet changes = new ChangeSet();
    changes.set(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
    return changes;
  }

  @Test
  void aDeletedKeyThatTheMirrorHasWrittenAgainIsNotMissed() throws Exception {
    both.source.put("back/a", "1");
    MirrorSettings settings = both.below("back/");
    MirrorRun.sync(settings);
    MirrorContext context = new MirrorContext(() -> false, line -> {});
    ByteString prefix = settings.range().prefix();
    try (ClusterClient source = new ClusterClient(settings.source(), context, prefix);
        ClusterClient target = new ClusterClient(settings.target(), context, prefix);
        MirrorWriter writer =
            new MirrorWriter(source, target, settings.target(), settings.range(), context)) {
      MirrorCheckpoint checkpoint = writer.readCheckpoint();
      both.target.delete("back/a");
      writer.write(checkpoint, change("back/a", "1"));
      writer.check();
    }
    both.assertEqual("back/");
  }

  /** A mirror to another prefix leaves out the keys that are reserved at its source. */
  @Test
  @Tag("slow")
  void aLargeRevisionPassesClientsThatWriteBetweenItsKeys(@TempDir Path own) throws Exception {
    try (EtcdCluster from = EtcdCluster.start(own, 1);
        EtcdClient source = from.client(0)) {
      long lease = source.grant(600);
      IntStream.range(0, 2_100)
          .parallel()
          .forEach(i -> source.put((i % 2 == 0 ? "a/" : "z/") + i, "v", lease));
      MirrorSettings settings =
          MirrorRun.settings(from.endpoints(), both.to.endpoints(), "", "nested/");
      MirrorRun.sync(settings);
      source.revoke(lease);
      BusyClients busy = new BusyClients(both.target, "nested/picsou/applied/");
      try (busy) {
        MirrorRun.sync(settings);
      }
      assertThat(both.target.count("nested/")).isEqualTo(busy.keys().size());
    }
  }

  @Test
  void comparesBothClustersWhileTheMirrorRuns() throws Exception {
    fill("check/", 3_000);
    try (MirrorRun mirror = MirrorRun.start(both.below("check/"))) {
      both.awaitEqual("check/");
      for (int i = 0; i < 5; i++) {
        fill("check/" + i, 300);
        both.source.compact(both.source.delete("check/" + i));
        assertThat(differences("check/")).isEmpty();
      }
      assertThat(mirror.progress().outage()).isNull();
    }
    both.target.put("check/7", "other");
    both.target.put("check/extra", "1");
    both.target.delete("check/8");
    assertThat(differences("check/"))
        .containsExactly(
            "check/7 has another value in the target",
            "check/8 is missing in the target",
            "check/extra is in the target only");
  }

  private static List<String> differences(String prefix) throws InterruptedException {
    List<String> found = new ArrayList<>();
    try (MirrorCheck check = new MirrorCheck(both.below(prefix), () -> false)) {
      check.run(each -> found.add(each.toString()));
    }
    return found;
  }

  @Test
  void aStoppedMirrorIsCheckedAfterItsSourceHasCompactedOtherKeys() throws Exception {
    fill("stopped/", 10);
    MirrorRun.sync(both.below("stopped/"));
    both.source.compact(both.source.put("elsewhere", "1"));
    assertThat(differences("stopped/")).isEmpty();

    both.target.delete("stopped/8");
    assertThat(differences("stopped/")).containsExactly("stopped/8 is missing in the target");
  }

  @Test
  void stopsIfAnotherClientDeletesAKeyThatTheSourceHas() throws Exception {
    fill("deleted/", 10);
    MirrorRun.sync(both.below("deleted/"));
    both.source.delete("deleted/1");
    both.target.delete("deleted/1");
    MirrorRun mirror = MirrorRun.start(both.below("deleted/"));
    both.source.put("deleted/new", "1");
    both.awaitEqual("deleted/");

    both.target.delete("deleted/2");

    assertThatThrownBy(mirror::await)
        .hasMessageContaining("has deleted mirrored keys of the target, such as deleted/2");
    MirrorRun.sync(MirrorRun.replacing(both.below("deleted/")));
    both.assertEqual("deleted/");
  }

  @Test
  void aBacklogThatTheTargetRefusesForItsSizeKeepsEachTransactionWhole(@TempDir Path own)
      throws Exception {
    try (EtcdCluster small = EtcdCluster.start(own, 1, "--max-request-bytes=40000");
        EtcdClient target = small.client(0)) {
      MirrorSettings settings =
          MirrorRun.settings(both.from.endpoints(), small.endpoints(), "pairs/", "pairs/");
      MirrorRun.sync(settings);
      String value = "v".repeat(3_000);
      for (int i = 0; i < 37; i++) {
        both.source.txn(List.of(putOp("pairs/a" + i, value), putOp("pairs/b" + i, value + value)));
      }
      MirrorRun.sync(settings);

      assertThat(data(target, "pairs/")).hasSize(74).isEqualTo(data(both.source, "pairs/"));
      for (int i = 0; i < 37; i++) {
        assertThat(target.get("pairs/a" + i).getModRevision())
            .isEqualTo(target.get("pairs/b" + i).getModRevision());
      }
    }
  }

  @Test
  void splitsTransactionsThatTheTargetRefusesForTheirSize(@TempDir Path own) throws Exception {
    String value = "v".repeat(2_000);
    both.source.txn(IntStream.range(0, BATCH).mapToObj(i -> putOp("small/" + i, value)).toList());
    try (EtcdCluster small = EtcdCluster.start(own, 1, "--max-request-bytes=40000");
        EtcdClient target = small.client(0)) {
      MirrorSettings settings =
          MirrorRun.settings(both.from.endpoints(), small.endpoints(), "small/", "small/");
      MirrorRun.sync(settings);
      both.source.txn(
          IntStream.range(0, BATCH).mapToObj(i -> putOp("small/" + i, value + i)).toList());
      MirrorRun.sync(settings);
      assertThat(data(target, "small/")).hasSize(BATCH).isEqualTo(data(both.source, "small/"));

      both.source.put("small/large", "v".repeat(50_000));
      assertThatThrownBy(() -> MirrorRun.sync(settings)).hasMessageContaining("too large");
    }
  }
}
