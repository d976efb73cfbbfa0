package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.readiness.Storage;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorOptions;
import io.picsou.standby.mirror.MirrorSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror writes the keys of a standby again that was bumped after its first copy. */
@Tag("slow")
@Tag("newer-etcd")
class OldKeysIT {
  private static final String RECORD = "picsou/mirror/picsou/rewrite/";
  private static final String FLOOR = "picsou/mirror/picsou/floor/";
  private static final int KEYS = 3_000;

  @TempDir private Path directory;

  /** The quota is too small for a second copy of the keys, so the mirror depends on compactions. */
  @ParameterizedTest(name = "promoted before the end: {0}")
  @ValueSource(booleans = {false, true})
  void theCopyStaysPromotableThroughWritesRestartsAndRestores(boolean isEarly) throws Exception {
    Random random = new Random(Long.getLong("picsou.seed", 1));
    try (Pair pair =
        new Pair(
            directory,
            Pair.By.MIRROR,
            new String[0],
            new String[] {"--quota-backend-bytes=" + (24 << 20)})) {
      long lease = pair.source.grant(900);
      Lists.partition(
              IntStream.range(0, KEYS)
                  .mapToObj(
                      i -> EtcdClient.putOp("app/" + i, "v".repeat(3_400), i % 20 == 0 ? lease : 0))
                  .toList(),
              100)
          .forEach(pair.source::txn);
      pair.start();
      pair.sync();
      pair.stop();
      Path backup = directory.resolve("backup");
      Etcdctl.save(pair.to, backup);
      for (int bumps = 0; bumps < 2; bumps++) {
        pair.to.restore(backup, false, "--bump-revision=" + RevisionGap.BUMP, "--mark-compacted");
        if (bumps == 0) {
          pair.start();
        }
        await()
            .ignoreExceptions()
            .atMost(Duration.ofMinutes(2))
            .until(
                () -> pair.target.get(RECORD).getValue().toStringUtf8().contains("state=waiting"));
      }
      assertThat(pair.target.get(FLOOR).getVersion()).isZero();
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> {
            disturb(pair, lease, random);
            return isEarly || pair.target.get(FLOOR).getVersion() > 0;
          });
      if (!isEarly) {
        assertThat(pair.target.get(RECORD).getVersion()).isZero();
        assertThat(keys(pair.target, key -> key.getModRevision() < RevisionGap.BUMP)).isEmpty();
      }

      Map<String, String> expected = pair.source.content("app/");
      List<ByteString> leased = keys(pair.source, key -> key.getLease() != 0);
      if (isEarly) {
        pair.failOver(Skip.REWRITE); // The remaining old keys do not fit into the quota.
      } else {
        pair.failOver();
      }
      assertThat(pair.target.content("app/")).isEqualTo(expected);
      assertThat(keys(pair.target, key -> key.getLease() != 0)).isEqualTo(leased);
      assertThat(Etcdctl.isFull(pair.to)).isFalse();
      assertThat(pair.output)
          .noneMatch(line -> line.contains("another client") || line.contains("has failed"));
    }
  }

  /** Small keys precede large ones, as in Kubernetes. */
  @Test
  void revisionsStaySmallAndNeitherWarnNorReachTheNextStandby() throws Exception {
    try (Pair pair = new Pair(directory, Pair.By.MIRROR);
        EtcdCluster third = EtcdCluster.start(directory.resolve("third"), 1);
        EtcdClient next = third.client(0)) {
      fill(pair, "app/roles/", KEYS, 10);
      fill(pair, "app/secrets/", 300, 100_000);
      copyAndBump(pair);
      mirrorOnce(pair.to, third);
      long copied = next.revision();

      pair.start();
      await().atMost(Duration.ofMinutes(2)).until(() -> pair.target.get(FLOOR).getVersion() > 0);
      Map<Long, Integer> bytes = new HashMap<>();
      pair.target.read(
          key -> bytes.merge(key.getModRevision(), key.getValue().size(), Integer::sum));
      assertThat(bytes.values()).allMatch(each -> each < 520 << 10);

      // A restarted mirror must also know why the standby is twice as large as its source.
      pair.stop();
      pair.start();
      await()
          .during(Duration.ofSeconds(8))
          .atMost(Duration.ofSeconds(30))
          .until(() -> pair.output.stream().noneMatch(line -> line.contains("warning")));

      pair.source.put("app/roles/0", "changed");
      pair.sync();
      mirrorOnce(pair.to, third);
      assertThat(keys(next, key -> key.getModRevision() > copied))
          .containsExactly(EtcdClient.bytes("app/roles/0"));
      assertThat(next.content("app/")).isEqualTo(pair.source.content("app/"));
    }
  }

  @Test
  void restartsLeaveRoomForThePeakOfTheHistory() throws Exception {
    long quota = 32 << 20;
    String[] flags = {"--quota-backend-bytes=" + quota};
    try (Pair pair = new Pair(directory, Pair.By.MIRROR, new String[0], flags)) {
      fill(pair, "app/", 2_000, 3_400);
      // With the keys, this history takes about three quarters of the quota until the bump discards
      // it.
      for (int i = 0; i < 160; i++) {
        pair.target.put("picsou/applied/test/history", "v".repeat(100_000));
      }
      copyAndBump(pair);
      long room = quota * 85 / 100 - Storage.read(Pair.end(pair.to).config()).fileBytes();
      for (int restarts = 0; restarts < 4; restarts++) {
        mirrorOnce(pair.from, pair.to);
      }
      assertThat(pair.target.get(RECORD).getValue().toStringUtf8()).contains("state=waiting");
      assertThat(4_096L * keys(pair.target, key -> key.getModRevision() > RevisionGap.BUMP).size())
          .isBetween(room / 4, room / 2);
    }
  }

  @Test
  void aSettingLeavesTheOldKeysToThePromotion() throws Exception {
    try (Pair pair = new Pair(directory, Pair.By.MIRROR)) {
      fill(pair, "app/", 100, 10);
      copyAndBump(pair);
      pair.targetSettings.put(EtcdConfig.REWRITE_OLD_KEYS, "false");
      pair.start();
      pair.sync();
      await()
          .during(Duration.ofSeconds(2))
          .until(() -> keys(pair.target, key -> key.getModRevision() > RevisionGap.BUMP).isEmpty());
      pair.failOver();
      assertThat(keys(pair.target, key -> key.getModRevision() > RevisionGap.BUMP)).hasSize(100);
    }
  }

  private static void fill(Pair pair, String prefix, int keys, int valueBytes) {
    Lists.partition(
            IntStream.range(0, keys)
                .mapToObj(i -> EtcdClient.putOp(prefix + i, "v".repeat(valueBytes)))
                .toList(),
            Math.min(100, 500_000 / valueBytes))
        .forEach(pair.source::txn);
  }

  private void copyAndBump(Pair pair) throws Exception {
    mirrorOnce(pair.from, pair.to);
    Path backup = directory.resolve("backup");
    Etcdctl.save(pair.to, backup);
    pair.to.restore(backup, false, "--bump-revision=" + RevisionGap.BUMP, "--mark-compacted");
    await().ignoreExceptions().until(() -> pair.target.revision() > RevisionGap.BUMP);
  }

  private void mirrorOnce(EtcdCluster from, EtcdCluster to) throws InterruptedException {
    MirrorSettings settings = new MirrorSettings(Pair.end(from), Pair.end(to), "", "", false);
    try (Mirror mirror =
        new Mirror(settings, new MirrorOptions(directory, 0, false), () -> false, line -> {})) {
      mirror.run(true);
    }
  }

  private static void disturb(Pair pair, long lease, Random random) throws Exception {
    String key = "app/" + random.nextInt(KEYS);
    switch (random.nextInt(5)) {
      case 0 -> pair.source.delete(key);
      case 1 -> pair.source.put(key, "plain");
      case 2 -> pair.source.put(key, "leased", lease);
      case 3 -> pair.target.compact(pair.target.put("picsou/applied/test/compaction", ""));
      default -> {
        pair.stop();
        pair.start();
        pair.sync();
      }
    }
  }

  private static List<ByteString> keys(EtcdClient client, Predicate<KeyValue> filter) {
    List<KeyValue> keys = new ArrayList<>();
    client.read(keys::add);
    return keys.stream()
        .filter(filter)
        .map(KeyValue::getKey)
        .filter(key -> key.startsWith(EtcdClient.bytes("app/")))
        .toList();
  }
}
