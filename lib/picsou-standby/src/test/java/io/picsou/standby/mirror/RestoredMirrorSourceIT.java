package io.picsou.standby.mirror;

import static io.picsou.standby.mirror.TwoClusters.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.standby.failover.ClusterAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A mirror's target keeps or saves what its source has lost. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class RestoredMirrorSourceIT {
  private static final String CHECKPOINT = "picsou/mirror/shop/";

  @TempDir Path directory;
  private TwoClusters both;
  private EtcdClient source;
  private Map<String, String> login = Map.of();
  private MirrorSettings settings;

  private MirrorOptions options;
  private Path backup;

  @BeforeEach
  void start() throws IOException {
    both = TwoClusters.start(directory, 1);
    source = both.from.client(0);
    settings = both.below("shop/");
    Path rescue = Files.createDirectory(directory.resolve("rescue"));

    options = new MirrorOptions(rescue, 0, false);
    backup = directory.resolve("backup");
    source.put("shop/stock", "10");
  }

  @AfterEach
  void stop() {
    source.close();
    both.close();
  }

  /** Takes the backup, and replicates orders that it lacks. */
  private void backUpAndOrder() throws Exception {
    MirrorRun.sync(settings, options);
    Etcdctl.save(both.from, backup);
    order();
  }

  private void order() throws Exception {
    write("shop/order/", 5);
    MirrorRun.sync(settings, options);
  }

  private void write(String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      source.put(prefix + i, "paid");
    }
  }

  private void restore(String... flags) {
    both.from.restore(backup, true, flags);
    source.close();
    source = new EtcdClient(both.from.endpoint(0), login);
  }

  private void overtakeAndCompact() {
    write("elsewhere/", 20);
    source.compact(source.revision());
  }

  /** Lets the Raft index pass its old position, by entries that make no revision. */
  private void hideRestoreFromRaft() {
    for (int i = 0; i < 100; i++) {
      source.grant(60);
    }
  }

  private String rescued() throws IOException {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(options.rescueDirectory())) {
      for (Path file : files.toList()) {
        text.append(Files.readString(file));
      }
    }
    return text.toString();
  }

  private void assertStops() {
    Map<String, String> before = data(both.target, "");
    assertThatThrownBy(() -> MirrorRun.sync(settings, options))
        .hasMessageContaining("Replication has stopped")
        .hasMessageContaining("picsou promote --lost " + both.to.endpoints());
    assertThat(data(both.target, "")).isEqualTo(before);
    assertThat(both.target.content().get(CHECKPOINT)).endsWith(" restored");
  }

  private void assertEqual() {
    assertThat(data(both.target, "")).isEqualTo(data(source, "shop/"));
  }

  @Test
  void aRunningMirrorStopsDespiteReplaceUntilItIsStartedWithIt() throws Exception {
    backUpAndOrder();
    MirrorRun mirror = MirrorRun.start(MirrorRun.replacing(settings), options);
    source.put("shop/order/last", "paid");
    both.awaitEqual("shop/");
    restore();
    assertThatThrownBy(mirror::await).hasMessageContaining("Replication has stopped");
    overtakeAndCompact();
    hideRestoreFromRaft();
    assertStops();
    assertThat(rescued()).isEmpty();

    MirrorRun.sync(MirrorRun.replacing(settings), options);
    assertEqual();
    assertThat(rescued()).contains("diverged put shop/order/last paid");
    MirrorRun.sync(settings, options);
  }

  @Test
  void aRunningMirrorFollowsARestoreThatLosesOnlyHeartbeats() throws Exception {
    String heartbeat = "picsou/applied/heartbeat/a";
    try (MirrorRun mirror = MirrorRun.start(settings, options)) {
      both.awaitEqual("shop/");
      source.put("shop/stock", "9");
      source.put(heartbeat, "v1 1");
      Etcdctl.save(both.from, backup);
      // The restored cluster has a new write before the mirror reaches it.
      try (EtcdCluster moved = EtcdCluster.start(directory.resolve("moved"), 1)) {
        moved.restore(backup, true);
        try (EtcdClient client = moved.client(0)) {
          client.put("shop/stock", "8");
        }
        Etcdctl.save(moved, backup);
      }
      source.put(heartbeat, "v1 2");
      long last = source.put(heartbeat, "v1 3");
      await()
          .until(() ->
              MirrorCheckpoint.parse(both.target.content().get(CHECKPOINT)).revision().revision()
                  == last);
      restore();
      await().untilAsserted(this::assertEqual);
      assertThat(mirror.messages()).anyMatch(line -> line.contains("only heartbeats"));
    }
  }

  @Test
  @Tag("newer-etcd")
  void aBumpedRestoreIsNoCompaction() throws Exception {
    assumeTrue(Etcdctl.canBumpRevision(), "needs etcd 3.4.27, 3.5.10 or later");
    backUpAndOrder();
    restore("--bump-revision=1000000000", "--mark-compacted");
    assertStops();
  }

  @Test
  void aUserWhoMayOnlyReadThePrefixTellsACompactionFromARestore() throws Exception {
    Etcdctl.addUser(both.from, "guest", List.of(), List.of("shop/"));
    Etcdctl.enableAuthentication(both.from);
    both.protectTarget();
    Etcdctl.save(both.from, backup, "--user=root:secret");
    login = Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");
    source.close();
    source = new EtcdClient(both.from.endpoint(0), login);
    Map<String, String> guest =
        Map.of(
            EtcdConfig.ENDPOINTS, both.from.endpoints(),
            EtcdConfig.USER, "guest",
            EtcdConfig.PASSWORD, "secret");
    settings =
        new MirrorSettings(
            new ClusterAccess(guest, Map.of()),
            both.below("shop/").target(),
            "shop/",
            "shop/",
            false);
    order();
    source.put("shop/stock", "5");
    source.delete("shop/order/0");
    overtakeAndCompact();
    MirrorRun.sync(settings, options);
    assertEqual();
    assertThat(rescued()).isEmpty();

    restore();
    overtakeAndCompact();
    overtakeAndCompact();
    assertStops();
    MirrorRun.sync(MirrorRun.replacing(settings), options);
    assertEqual();
    assertThat(rescued()).contains("shop/order/4 paid", "shop/stock 5");
  }

  @Test
  void aRestoreThatLeavesNoSignIsSaved() throws Exception {
    backUpAndOrder();
    restore();
    overtakeAndCompact();
    hideRestoreFromRaft();
    MirrorOptions unwritable = new MirrorOptions(backup.resolve("below-a-file"), 0, false);
    assertThatThrownBy(() -> MirrorRun.sync(settings, unwritable))
        .hasMessageContaining("--rescue-dir");
    assertThat(MirrorRun.sync(settings, options)).anyMatch(line -> line.contains("precaution"));
    assertEqual();
    assertThat(rescued()).contains("shop/order/0 paid", "shop/order/4 paid");
  }

  @Test
  void aDeletionInTheTargetThatLooksLikeARestoreHasAWayForward() throws Exception {
    order();
    both.target.delete("shop/order/0");
    both.target.compact(both.target.put("picsou/elsewhere", "1"));
    source.delete("shop/order/4");
    overtakeAndCompact();
    assertThatThrownBy(() -> MirrorRun.sync(settings, options))
        .hasMessageContaining("--replace. Do that too if the source was not restored");

    MirrorRun.sync(MirrorRun.replacing(settings), options);
    assertEqual();
    assertThat(rescued()).contains("superseded delete shop/order/0");
  }

  @Test
  void aCheckpointOfAnOlderReleaseWithoutADigestIsVerified() throws Exception {
    backUpAndOrder();
    both.target.delete("picsou/mirror/picsou/history/shop/");
    String checkpoint = both.target.content().get(CHECKPOINT);
    both.target.put(CHECKPOINT, checkpoint.replaceFirst(":[0-9a-f]{16}", ":" + "0".repeat(16)));
    restore();
    write("shop/new/", 20);
    hideRestoreFromRaft();
    assertStops();
  }

  @Test
  void aWipeIsRecognizedByTheMissingRoleRecord() throws Exception {
    order();
    both.from.wipe();
    source.close();
    source = both.from.client(0);
    overtakeAndCompact();
    hideRestoreFromRaft();
    assertStops();
  }

  @Test
  void theEndOfAChainKeepsItsCopyAndKnowsTheFirstRevision() throws Exception {
    String ahead =
        "v1 revision=90000:0000000000000000 copied=%s cluster=1 prefix= lease=1 from=a:1";
    source.put("picsou/mirror/", ahead.formatted("all"));
    MirrorRun mirror = MirrorRun.start(settings, options);
    both.awaitEqual("shop/");
    assertThat(both.target.content())
        .containsEntry("picsou/mirror/picsou/leases/shop%2F/source/revision", "v1 90000");

    source.put("picsou/mirror/", ahead.formatted("<shop/s"));
    source.delete("shop/stock");
    Awaitility.await().until(() -> mirror.progress().outage() != null);
    assertThat(mirror.progress().outage()).contains("incomplete");
    assertThat(data(both.target, "")).containsOnlyKeys("shop/stock");

    source.put("picsou/mirror/", ahead.formatted("all"));
    both.awaitEqual("shop/");
    Awaitility.await().until(() -> !both.target.content().get(CHECKPOINT).endsWith("partial"));

    source.put("shop/order/1", "paid");
    both.awaitEqual("shop/");
    both.from.wipe();
    assertThatThrownBy(mirror::await).hasMessageContaining("Replication has stopped");
    assertThat(data(both.target, "")).containsOnlyKeys("shop/order/1");
  }

  @Test
  void aCatchUpNeedsARescueDirectoryOnlyToDeleteKeys() throws Exception {
    backUpAndOrder();
    source.put("shop/order/4", "shipped");
    overtakeAndCompact();
    MirrorOptions unwritable = new MirrorOptions(backup.resolve("below-a-file"), 0, false);
    MirrorRun.sync(settings, unwritable);
    assertEqual();

    source.delete("shop/order/4");
    overtakeAndCompact();
    assertThatThrownBy(() -> MirrorRun.sync(settings, unwritable))
        .hasMessageContaining("--rescue-dir");
    assertThat(data(both.target, "")).containsKey("shop/order/4");
    MirrorRun.sync(settings, options);
    assertEqual();
  }

  @Test
  void aSourceAtNewAddressesIsRecognizedAfterACompaction() throws Exception {
    order();
    source.delete("shop/order/4");
    overtakeAndCompact();
    ClusterAccess moved =
        new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, both.from.startProxy()), Map.of());
    MirrorRun.sync(new MirrorSettings(moved, settings.target(), "shop/", "shop/", false), options);
    assertEqual();
  }
}
