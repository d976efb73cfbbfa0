package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorSettings;
import io.picsou.standby.promotion.Pair.By;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leases, creation order and revisions of a promoted standby. */
@Execution(ExecutionMode.CONCURRENT)
class PromotionIT {
  @TempDir Path directory;

  private static long ttlOf(EtcdClient client, String key) {
    KeyValue found = client.get(key);
    assertThat(found.getVersion()).as(key).isPositive();
    return found.getLease() == 0 ? 0 : client.grantedTtl(found.getLease());
  }

  private static List<String> byCreation(EtcdClient client, String prefix) {
    List<KeyValue> keys = new ArrayList<>();
    client.read(keys::add);
    return keys.stream()
        .filter(each -> each.getKey().toStringUtf8().startsWith(prefix))
        .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
        .map(each -> each.getKey().toStringUtf8() + "=" + each.getValue().toStringUtf8())
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void restoresTheLeasesOfCopiedAndOfFollowedKeys(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      EtcdClient source = pair.source;
      long shared = source.grant(600);
      source.put("copied", "1", shared);
      source.put("moved", "1", shared);
      source.put("detached", "1", shared);
      source.compact(source.put("plain", "1"));
      pair.start();
      pair.sync();
      source.put("followed", "2", shared);
      source.put("moved", "2", source.grant(700));
      source.put("detached", "1");
      pair.sync();
      assertThat(ttlOf(pair.target, "copied")).as("no lease runs on a standby").isZero();
      assertThat(Pair.readiness(pair.standby(source.revision() + 7)))
          .anyMatch(line -> line.matches("The standby is [78] revisions.*"))
          .contains(
              "A promotion restores 2 leases with 3 keys. Lease IDs are new, and each TTL starts again.");

      assertThat(pair.promote()).isTrue();

      assertThat(List.of("copied", "followed", "moved", "detached", "plain"))
          .map(key -> ttlOf(pair.target, key))
          .containsExactly(600L, 600L, 700L, 0L, 0L);
      assertThat(pair.target.get("copied").getLease())
          .isEqualTo(pair.target.get("followed").getLease())
          .isNotEqualTo(shared);
      assertThat(pair.target.content().keySet())
          .filteredOn(key -> key.startsWith(pair.records()))
          .allMatch(key -> key.startsWith(pair.records() + "source/"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void restoresLeasesFromBeforeReplicationBeganWithoutACompaction(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      pair.source.put("old", "1", pair.source.grant(600));
      pair.start();
      await().until(() -> pair.target.count(pair.records() + "ttl/") == 1);
      pair.promote();
      assertThat(ttlOf(pair.target, "old")).isEqualTo(600);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void keysOutliveTheirTtlOnAStandbyAndExpireAfterThePromotion(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      pair.start();
      pair.sync();
      pair.source.put("host", "up", pair.source.grant(12));
      pair.sync();
      pair.stop();
      await().until(() -> pair.source.count("host") == 0);
      assertThat(pair.target.count("host")).isOne();
      Pair.prepareClients(pair.standby(pair.source.revision()), pair.output::add);
      await().atMost(Duration.ofSeconds(60)).until(() -> pair.target.count("host") == 0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void deletesTheRecordsOfEndedLeases(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      pair.start();
      pair.sync();
      long large = pair.source.grant(600);
      for (int first = 0; first < 1_000; first += 100) {
        pair.source.txn(
            IntStream.range(first, first + 100)
                .mapToObj(i -> EtcdClient.putOp("event/" + i, "", large))
                .toList());
      }
      long small = pair.source.grant(600);
      pair.source.put("lock", "", small);
      pair.sync();
      assertThat(pair.target.count(pair.records() + "key/")).isEqualTo(1_001);
      pair.stop();
      pair.start();
      pair.source.revoke(large);
      pair.source.revoke(small);
      await()
          .until(() ->
              pair.target.count(pair.records() + "key/")
                      + pair.target.count(pair.records() + "ttl/")
                  == 0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aComparisonOfAllKeysCorrectsRecordsAndDetachesRealLeases(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      long own = pair.target.grant(900);
      pair.target.put("real", "1", own);
      pair.target.put("plain", "1");
      pair.target.put("equal", "1");
      for (String key : List.of("plain", "equal", "gone")) {
        pair.target.put(pair.records() + "key/" + key, "v1 lease=1 created=5");
      }
      pair.target.put(pair.records() + "ttl/0000000000000007", "v1 1:5");
      pair.target.put(pair.records() + "key/damaged", "?");
      pair.source.put("real", "1", pair.source.grant(600));
      pair.source.put("equal", "1", pair.source.grant(700));
      pair.source.compact(pair.source.put("plain", "1"));
      pair.start();
      await().until(() -> pair.target.count(pair.records() + "key/") == 2);
      pair.target.revoke(own);
      pair.promote();
      assertThat(List.of("real", "equal", "plain"))
          .map(key -> ttlOf(pair.target, key))
          .containsExactly(600L, 700L, 0L);
    }
  }

  @Test
  void aKeyThatWasWrittenAfterItsRecordGetsNoLease() throws Exception {
    try (Pair pair = new Pair(directory, By.MIRROR)) {
      pair.source.put("key", "1", pair.source.grant(600));
      pair.start();
      pair.sync();
      pair.stop();
      pair.target.put("key", "by an older release");
      Pair.prepareClients(pair.standby(pair.source.revision()), pair.output::add);
      assertThat(ttlOf(pair.target, "key")).isZero();
      assertThat(pair.output).anyMatch(line -> line.contains("No lease is restored for 1 key "));
    }
  }

  @Test
  void aMirrorAddsRecordsToTheCopyOfAnOlderRelease() throws Exception {
    try (Pair pair = new Pair(directory, By.MIRROR)) {
      pair.source.put("key", "1", pair.source.grant(600));
      pair.start();
      pair.sync();
      pair.stop();
      pair.target.deletePrefix(pair.records());
      assertThatThrownBy(() -> Pair.readiness(pair.standby(0)))
          .hasMessageContaining("--skip leases");
      pair.start();
      pair.promote();
      assertThat(ttlOf(pair.target, "key")).isEqualTo(600);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  @Tag("ci")
  void keepsTheOrderOfCandidatesHoweverOftenItIsInterrupted(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      List<Integer> candidates = new ArrayList<>(IntStream.range(0, 300).boxed().toList());
      Collections.shuffle(candidates, new Random(1));
      List<Long> leases =
          IntStream.range(0, 100).mapToObj(i -> pair.source.grant(600 + i)).toList();
      for (int i : candidates) {
        pair.source.put("election-" + i / 100 + "/" + i % 100, "host " + i, leases.get(i % 100));
      }
      pair.source.compact(pair.source.revision());
      pair.start();
      pair.sync();
      pair.stop();

      Standby standby = pair.standby(pair.source.revision());
      int halfway = 0;
      for (int millis = 10; !promotesWithin(standby, millis); millis += 5 + millis / 10) {
        halfway += pair.target.count("election-") < 300 ? 1 : 0;
      }

      assertThat(halfway).as("interruptions while keys were deleted").isPositive();
      for (int election = 0; election < 3; election++) {
        String prefix = "election-" + election + "/";
        assertThat(byCreation(pair.target, prefix)).isEqualTo(byCreation(pair.source, prefix));
      }
      for (int i = 0; i < 100; i++) {
        assertThat(ttlOf(pair.target, "election-0/" + i)).isEqualTo(600 + i);
        assertThat(pair.target.get("election-2/" + i).getLease())
            .isEqualTo(pair.target.get("election-0/" + i).getLease());
      }
    }
  }

  private static boolean promotesWithin(Standby standby, int millis) throws Exception {
    FutureTask<Boolean> run = new FutureTask<>(() -> Pair.prepareClients(standby, line -> {}));
    Thread thread = new Thread(run, "promotion");
    thread.start();
    thread.join(millis);
    boolean interrupted = run.cancel(true);
    thread.join();
    return !interrupted && run.get();
  }

  @ParameterizedTest
  @EnumSource
  void knowsTheRevisionOfALostSource(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      for (int i = 0; i < 100; i++) {
        pair.source.put("key", "v" + i);
      }
      pair.source.compact(pair.source.revision());
      pair.start();
      pair.sync();
      long revision = pair.source.revision();
      Standby standby = pair.standby(0);
      try (KvClient etcd = new KvClient(standby.config(), Promotion.TIMEOUT)) {
        assertThat(RevisionPlan.read(etcd, standby, Set.of()).applied())
            .isBetween(revision - 3, revision);
      }
      assertThat(Pair.readiness(pair.standby(0)))
          .anyMatch(line -> line.matches(".* with 5,\\d{3} empty writes.*"));
    }
  }

  @Test
  void saysWhatToDoAboutAGapThatIsTooLarge() throws Exception {
    try (Pair pair = new Pair(directory, By.MIRROR)) {
      pair.source.put("key", "1", pair.source.grant(600));
      pair.start();
      pair.sync();
      pair.stop();
      assertThatThrownBy(
              () -> Pair.prepareClients(pair.standby(1_000_000_000_123L), pair.output::add))
          .hasMessageContaining("--bump-revision 2000000000000 --mark-compacted");
      assertThat(ttlOf(pair.target, "key")).isZero();
      Pair.prepareClients(pair.standby(1_000_000_000_123L), pair.output::add, Skip.REVISION);
      assertThat(ttlOf(pair.target, "key")).isEqualTo(600);
    }
  }

  @Test
  void worksForAUserWhoMayOnlyUseAnotherPrefixAndTheMirrorsKeys() throws Exception {
    try (Pair pair = new Pair(directory, By.MIRROR)) {
      pair.source.put("shop/lock/b", "first", pair.source.grant(600));
      pair.source.put("shop/lock/a", "second", pair.source.grant(700));
      Etcdctl.addUser(pair.to, "guest", List.of("copy/", "picsou/mirror/"), List.of());
      Etcdctl.enableAuthentication(pair.to);
      Map<String, String> guest =
          Map.of(
              EtcdConfig.ENDPOINTS,
              pair.to.endpoints(),
              EtcdConfig.USER,
              "guest",
              EtcdConfig.PASSWORD,
              "secret");
      ClusterAccess from =
          new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, pair.from.endpoints()), Map.of());
      MirrorSettings settings =
          new MirrorSettings(from, new ClusterAccess(guest, Map.of()), "shop/", "copy/", false);
      try (Mirror mirror = new Mirror(settings, pair.options, () -> false, pair.output::add)) {
        mirror.run(true);
      }
      KeyIntervals scope = KeyIntervals.ofPrefixes(List.of(ByteString.copyFromUtf8("copy/")));
      ByteString checkpoint = ByteString.copyFromUtf8("picsou/mirror/copy/");
      Pair.prepareClients(
          new Standby(EtcdConfig.of(guest), checkpoint, scope, 3, 3),
          pair.output::add,
          Skip.COMPACTION);
      try (EtcdClient target = new EtcdClient(pair.to.endpoint(0), guest)) {
        assertThat(ttlOf(target, "copy/lock/b")).isEqualTo(600);
        assertThat(target.get("copy/lock/b").getCreateRevision())
            .isGreaterThan(1_000)
            .isLessThan(target.get("copy/lock/a").getCreateRevision());
      }
    }
  }
}
