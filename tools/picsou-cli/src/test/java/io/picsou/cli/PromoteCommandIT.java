package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.LogCopy;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RewriteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The procedures of docs/failover.md for {@code picsou mirror}, on real clusters. */
class PromoteCommandIT extends TwoClustersFixture {
  /** A prefix that must be escaped in checkpoints and role records. */
  private static final String PREFIX = "/café, 100%/";

  private static final String LEASED = PREFIX + "leased/";

  @BeforeEach
  void writeKeys() {
    clientA.put(PREFIX + "stock", "10");
    clientA.put(PREFIX + "price", "5");
    clientA.put("billing", "only in a");
  }

  private String mirror(int exitCode, String from, String to, String... more) {
    List<String> all = new ArrayList<>(List.of("mirror", from, to, "--until-synced"));
    all.addAll(List.of("--prefix", PREFIX, "--rescue-dir", directory.resolve("rescue").toString()));
    all.addAll(List.of(more));
    return picsou(exitCode, all.toArray(String[]::new));
  }

  private Path rescueFile() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("rescue"))) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }

  private void assertChangesNothing(Runnable commands) {
    List<Long> before = List.of(clientA.revision(), clientB.revision());
    commands.run();
    assertThat(List.of(clientA.revision(), clientB.revision())).isEqualTo(before);
  }

  @Tag("slow")
  @ParameterizedTest(name = "from {0} s to {1} s")
  @CsvSource({"0, 900", "900, 0", "900, 600"})
  void aSwitchCopiesAWriteThatChangesOnlyTheLease(long oldTtl, long newTtl) {
    clientA.put(LEASED, "same", oldTtl == 0 ? 0 : clientA.grant(oldTtl));
    mirror(0, a, b);
    clientA.put(LEASED, "same", newTtl == 0 ? 0 : clientA.grant(newTtl));

    picsou(0, "promote", b, "--source", a);

    long lease = clientB.get(LEASED).getLease();
    assertThat(lease == 0 ? 0 : clientB.grantedTtl(lease)).isEqualTo(newTtl);
  }

  @Tag("slow")
  @Tag("newer-etcd")
  @Test
  void aSwitchWithoutATerminalWritesTheRemainingOldKeysItself() {
    mirror(0, a, b);
    Path backup = directory.resolve("backup");
    Etcdctl.save(clusterB, backup);
    clusterB.restore(backup, false, "--bump-revision=" + RevisionGap.BUMP, "--mark-compacted");
    mirror(0, a, b, "--rewrite-old-keys=false");
    assertThat(clientB.get(PREFIX + "stock").getModRevision()).isLessThan(RevisionGap.BUMP);
    ByteString prefix = ByteString.copyFromUtf8(PREFIX);
    RewriteRecord begun =
        new RewriteRecord(
            KeyIntervals.ofPrefixes(List.of(prefix)).digest(),
            RevisionGap.BUMP / 2,
            RewriteRecord.State.WRITING,
            0,
            0,
            0,
            ByteString.EMPTY);
    clientB.put(new MirrorKeys(prefix).rewrite().toStringUtf8(), begun.encode().toStringUtf8());

    assertThat(picsou(0, "promote", b, "--source", a))
        .contains("Wrote 2 keys again")
        .doesNotContain("old keys");
  }

  @Tag("slow")
  @Test
  void aLeaseThatChangesAtTheFencePreventsTheSwitch() {
    mirror(0, a, b);
    Runnable write = () -> clientA.put(PREFIX + "stock", "10", clientA.grant(900));

    assertThat(picsou(when("Fenced", write), 1, "promote", b, "--source", a))
        .contains("has changed since", "stock");
  }

  @Tag("slow")
  @Test
  void theOldPrimaryStaysACompleteCopyOfEachKeyRange() {
    mirror(0, a, b);
    picsou(0, "mirror", a, b, "--until-synced", "--prefix", "billing");
    long lastSeen = clientA.revision();

    picsou(0, "promote", b, "--source", a);

    RangeRequest past =
        KeyInterval.ofPrefix(EtcdClient.bytes("billing"))
            .request()
            .setRevision(lastSeen + 1)
            .build();
    assertThatThrownBy(() -> clientB.member().kv().range(past)).hasMessageContaining("compacted");
    assertThat(mirror(0, b, a)).contains("stays a complete copy");
    assertThat(picsou(0, "mirror", b, a, "--until-synced", "--prefix", "billing"))
        .contains("stays a complete copy");
  }

  @Test
  void theLastWritesOfALostPrimaryAreNamedSavedAndLoaded() throws IOException {
    mirror(0, a, b);
    clientA.put(PREFIX + "order", "paid");
    clientA.put(PREFIX + "price", "6");
    assertChangesNothing(
        () -> assertThat(picsou(0, "promote", "--lost", b, "--dry-run")).contains("Would fence"));
    assertThat(picsou(0, "promote", "--lost", b)).contains("primary in epoch 1");
    clientB.put(PREFIX + "stock", "3");

    assertChangesNothing(() -> {
      assertThat(picsou(0, "promote", "--lost", b)).contains("the primary already");
      assertThat(mirror(1, a, b, "--replace")).contains("promoted to primary in epoch 1");
      assertThat(picsou(1, "promote", a, "--source", b)).contains("does not have its writes");
      assertThat(picsou(1, "promote", b, "--source", a)).contains("order", "price");
      assertThat(mirror(1, b, a)).contains("2 keys", "order", "price", "--replace");
      assertThat(mirror(0, b, a, "--replace", "--dry-run")).contains("Would save 2 keys");
      assertThat(picsou(1, "mirror", b, a, "--replace")).contains("never replicated");
    });
    assertThat(mirror(0, b, a, "--replace")).contains(rescueFile().toString());
    assertThat(clientA.content(PREFIX)).isEqualTo(clientB.content(PREFIX));
    assertThat(clientA.content("billing")).hasSize(1);

    String file = rescueFile().toString();
    assertThat(picsou(1, "rescue", file, b)).contains("price exists", "Loaded 1 of 3");
    assertThat(clientB.content(PREFIX)).containsEntry(PREFIX + "price", "5");
    picsou(0, "rescue", file, b, "--overwrite");
    assertThat(clientB.content(PREFIX))
        .isEqualTo(Map.of(PREFIX + "order", "paid", PREFIX + "price", "6", PREFIX + "stock", "3"));
  }

  @Tag("slow")
  @Test
  void aPairWithoutRoleRecordsSwitchesAndBackWithTheLeastPermissions() {
    mirror(0, a, b);
    clientA.deletePrefix("picsou/mirror/picsou/role/");
    clientB.deletePrefix("picsou/mirror/picsou/role/");
    clientA.put(PREFIX + "order", "not yet copied");
    for (EtcdCluster each : List.of(clusterA, clusterB)) {
      Etcdctl.addUser(each, "mirror", List.of(PREFIX, "picsou/mirror/"), List.of());
      Etcdctl.enableAuthentication(each);
    }
    String[] login = {"--user=mirror:secret", "--dest-user=mirror:secret"};
    // Newer releases of etcd let only root compact.
    String skip = "--skip=compaction";
    assertThat(picsou(0, "promote", b, "--source", a, login[0], login[1], skip))
        .contains("epoch 1");
    mirror(0, b, a, login);
    assertThat(mirror(1, a, b, login)).contains("is not the primary");
    assertThat(picsou(0, "promote", a, "--source", b, login[0], login[1], skip))
        .contains("epoch 2");
    mirror(0, a, b, login);
    assertThat(mirror(0, a, b, login[0], login[1], "--check")).contains("0 of 3 keys differ");
    assertThat(directory.resolve("rescue")).doesNotExist();
  }

  @Tag("slow")
  @Test
  void aSplitBrainIsRefusedUntilOneEpochIsDiscarded() throws IOException {
    mirror(0, a, b);
    picsou(0, "promote", "--lost", b);
    picsou(0, "promote", "--lost", a);
    clientA.put(PREFIX + "stock", "at a");
    clientB.put(PREFIX + "stock", "at-b");
    assertChangesNothing(() -> {
      assertThat(mirror(1, a, b, "--replace")).contains("Split brain", "--discard-epoch 1");
      assertThat(mirror(1, b, a, "--replace")).contains("Split brain");
      mirror(1, a, b, "--discard-epoch=2");
    });
    mirror(0, a, b, "--discard-epoch=1");
    assertThat(clientB.content(PREFIX)).containsEntry(PREFIX + "stock", "at a");
    assertThat(rescueFile()).content().contains("stock at-b");
  }

  @Test
  void anIncompleteCopyIsPromotedOnlyIfAllowed() {
    mirror(0, a, b);
    String key = "picsou/mirror/" + PREFIX;
    clientB.put(key, clientB.content(key).get(key).replace("copied=all", "copied=<s"));
    clientB.delete(PREFIX + "stock");
    assertChangesNothing(() -> {
      assertThat(picsou(1, "promote", "--lost", b)).contains("--allow-incomplete");
      assertThat(mirror(1, b, a, "--replace")).contains("incomplete copy");
    });
  }

  @Test
  void aMirrorKeepsWhatItsWipedSourceHasLostUntilItMayReplaceIt() throws IOException {
    Etcdctl.save(clusterB, directory.resolve("empty"));
    mirror(0, a, b);
    clusterA.restore(directory.resolve("empty"), true);
    assertThat(picsou(1, "promote", b, "--source", a)).contains("restored or wiped");
    assertThat(mirror(1, a, b)).contains("Replication has stopped");
    assertThat(mirror(2, a, b, "--on-restore=follow")).contains("--replace --until-synced");
    assertThat(clientB.content(PREFIX)).hasSize(2);
    mirror(0, a, b, "--replace");
    assertThat(clientB.content(PREFIX)).isEmpty();
    picsou(0, "rescue", rescueFile().toString(), a);
    assertThat(clientB.content(PREFIX)).isEmpty();
    mirror(0, a, b);
    assertThat(clientB.content(PREFIX)).hasSize(2);
  }

  /** The checkpoint of a busy source advances between the reads of the two clusters. */
  @Tag("slow")
  @Test
  void aBusySourceIsNotMistakenForARestoredOne() throws Exception {
    mirror(0, a, b);
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> client =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; !done.get(); i++) {
            clientA.put(PREFIX + "stock", "" + i);
          }
        });
    try (PicsouProcess mirror =
        PicsouProcess.start(directory, List.of("mirror", a, b, "--prefix", PREFIX))) {
      await().until(() -> !clientB.content(PREFIX).get(PREFIX + "stock").equals("10"));
      for (int i = 0; i < 20; i++) {
        assertThat(picsou(0, "promote", b, "--source", a, "--dry-run")).contains("Would fence");
      }
      assertThat(mirror.isAlive()).isTrue();
    } finally {
      done.set(true);
      client.join();
    }
  }

  @Tag("slow")
  @Test
  void leasesThatKeepExpiringDoNotPreventASwitch() {
    for (int seconds = 2; seconds < 60; seconds++) {
      clientA.put(PREFIX + "event/" + seconds, "1", clientA.grant(seconds));
    }
    long lock = clientA.grant(600);
    clientA.put(PREFIX + "lock", "held", lock);
    mirror(0, a, b);
    Consumer<String> expireAfterFence = when("Fenced", () -> clientA.revoke(lock));
    picsou(expireAfterFence, 0, "promote", b, "--source", a, "--give-up=10");
    assertThat(clientA.content(PREFIX + "event/")).isNotEmpty();
    assertThat(clientB.get(PREFIX + "lock").getLease()).isNotZero();
  }

  @Tag("slow")
  @Test
  void aSwitchFailsIfTheOldPrimaryAcceptsAWriteDuringThePromotion() {
    mirror(0, a, b);
    Consumer<String> lateWrite = when("Compacted", () -> clientA.put(PREFIX + "late", "1"));
    assertThat(picsou(lateWrite, 1, "promote", b, "--source", a)).contains("late", "--replace");
  }

  @Tag("slow")
  @Test
  void aStandbyIsPromotedIfItsSourceWasRestoredToItsOwnTimeAsAStandby() {
    mirror(0, a, b);
    picsou(0, "promote", b, "--source", a);
    mirror(0, b, a);
    Etcdctl.save(clusterA, directory.resolve("backup"));
    picsou(0, "promote", a, "--source", b);
    clientA.put(PREFIX + "order", "paid");
    mirror(0, a, b);
    clusterA.restore(directory.resolve("backup"), true);

    picsou(1, "promote", b, "--source", a);
    assertThat(picsou(0, "promote", "--lost", b)).contains("primary in epoch 3");
    mirror(0, b, a, "--replace");
    assertThat(clientA.content(PREFIX)).containsKey(PREFIX + "order");
  }

  /** Without the revision, a failback would take all of the old primary's keys for diverged. */
  @Tag("slow")
  @Test
  void theBranchPointOfARenumberedLogIsKnownWithoutTheSource() {
    clientA.compact(clientA.revision());
    try (LogCopy copy = new LogCopy(clusterA, 0, clusterB).start()) {
      await().until(() -> clientB.content(PREFIX).size() == 2);
      await().until(() -> clientB.content("picsou/applied/state/").containsValue("v1 complete"));
      long revision = clientA.put(PREFIX + "order", "paid");
      await().until(() -> clientB.content(PREFIX).size() == 3);
      assertThat(copy.failure()).isNull();
      assertThat(picsou(0, "promote", "--lost", b, "--skip=drain"))
          .contains("up to revision " + revision + " ");
    }
  }

  /**
   * Mirrors leased keys that a promotion has to delete and create again, to restore their order.
   */
  private void mirrorLeasedKeys(int count) {
    long lease = clientA.grant(3_600);
    for (int end = count; end > 0; end -= 100) {
      clientA.txn(
          IntStream.range(end - 100, end)
              .mapToObj(i ->
                  EtcdClient.putOp(LEASED + String.format(Locale.ROOT, "%05d", i), "v" + i, lease))
              .toList());
    }
    clientA.compact(clientA.revision());
    mirror(0, a, b);
  }

  private void assertLeasedKeysAreRestored() {
    assertThat(clientB.content(LEASED)).isEqualTo(clientA.content(LEASED));
    clientB.revoke(clientB.get(LEASED + "00000").getLease());
    assertThat(clientB.count(LEASED)).as("keys without the shared lease").isZero();
  }

  @Tag("slow")
  @Test
  void aSecondPromotionWaitsForTheOwner() {
    mirrorLeasedKeys(300);
    CompletableFuture<String> second = new CompletableFuture<>();
    Runnable others =
        () -> {
          // This takes longer than the owner's lease lasts unless it is renewed.
          assertChangesNothing(() ->
              assertThat(picsou(1, "promote", "--lost", b, "--give-up=7"))
                  .contains("still promoting"));
          CompletableFuture<Void> waits = new CompletableFuture<>();
          Consumer<String> listener = when("Another command", () -> waits.complete(null));
          second.completeAsync(() -> picsou(listener, 0, "promote", "--lost", b));
          CompletableFuture.anyOf(waits, second).join();
        };
    assertThat(picsou(when("  raising the revision from", others), 0, "promote", "--lost", b))
        .contains("primary in epoch 1");
    assertThat(second.join()).contains("Waiting", "the primary already");
    assertLeasedKeysAreRestored();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"  raising the revision from", "Restored "})
  void aPausedOwnerChangesNothingAfterAnotherHasTakenOver(String pausedAt) {
    mirrorLeasedKeys(300);
    AtomicLong written = new AtomicLong();
    Runnable takeOver =
        () -> {
          String owner =
              clientB.content("picsou/").keySet().stream()
                  .filter(key -> key.endsWith("/promotion/owner"))
                  .findFirst()
                  .orElseThrow();
          clientB.revoke(clientB.get(owner).getLease());
          assertThat(picsou(0, "promote", "--lost", b)).contains("primary in epoch 1");
          written.set(clientB.put(PREFIX + "stock", "9"));
          clientB.put(PREFIX + "stock", "8");
        };
    assertThat(picsou(when(pausedAt, takeOver), 0, "promote", "--lost", b))
        .contains("the primary already");
    assertThat(clientB.revision()).isEqualTo(written.get() + 1);
    List<String> history = new ArrayList<>();
    clientB.events(
        written.get() - 1, event -> history.add(event.getKv().getValue().toStringUtf8()));
    assertThat(history).as("not compacted").containsExactly("9", "8");
    assertLeasedKeysAreRestored();
  }

  @Tag("slow")
  @Test
  void aSwitchThatIsKilledWhileKeysAreDeletedIsRepeated() throws IOException {
    mirrorLeasedKeys(4_000);
    try (PicsouProcess first =
        PicsouProcess.start(directory, List.of("promote", b, "--source", a))) {
      await()
          .atMost(Duration.ofMinutes(5))
          .pollInterval(Duration.ofMillis(5))
          .until(() -> clientB.count(LEASED) < 4_000 || !first.isAlive());
    }
    picsou(0, "promote", b, "--source", a, "--give-up=15");
    assertLeasedKeysAreRestored();
  }

  @Tag("slow")
  @Test
  void aSwitchThatIsOvertakenBeforeItsFenceIsPlannedAgain() {
    mirror(0, a, b);
    Runnable overtake =
        () -> {
          picsou(0, "promote", "--lost", b);
          clientB.put(PREFIX + "stock", "9");
        };
    assertThat(picsou(when("Stop all", overtake), 0, "promote", b, "--source", a))
        .contains("the primary already");
    assertThat(clientB.content(PREFIX)).containsEntry(PREFIX + "stock", "9");
  }

  @Tag("slow")
  @Test
  void aFailedCheckChangesNothingAndNamesAWayForward() {
    try (EtcdCluster small =
            EtcdCluster.start(directory.resolve("c"), 1, "--quota-backend-bytes=" + (6 << 20));
        EtcdClient client = small.client(0)) {
      String c = small.endpoints();
      long lease = clientA.grant(600);
      for (int i = 40; i > 0; i--) {
        clientA.put(LEASED + i, "v".repeat(50_000), lease);
      }
      mirror(0, a, c);
      long revision = client.revision();
      assertChangesNothing(() -> {
        assertThat(picsou(1, "promote", "--lost", c, "--dry-run")).contains("--skip order");
        assertThat(picsou(1, "promote", "--lost", c))
            .contains("run: picsou promote --lost %s --skip order,rewrite".formatted(c));
        assertThat(picsou(1, "promote", c, "--source", a)).doesNotContain("Stop all clients");
        picsou(0, "promote", "--lost", c, "--dry-run", "--skip", "order,rewrite");
      });
      assertThat(client.revision()).isEqualTo(revision);
      assertThat(picsou(0, "promote", "--lost", c, "--skip", "order,rewrite"))
          .contains("Verified 42 keys");
      assertThat(client.content(PREFIX)).isEqualTo(clientA.content(PREFIX));
    }
  }

  private static Consumer<String> when(String prefix, Runnable action) {
    return line -> {
      if (line.startsWith(prefix)) {
        action.run();
      }
    };
  }

  @Test
  void untilSyncedFindsAKeyThatWasDeletedInTheTarget() {
    mirror(0, a, b);
    // A checkpoint has a digest once it has followed a write. Without one, all keys are compared.
    clientA.put(PREFIX + "price", "6");
    mirror(0, a, b);
    clientB.delete(PREFIX + "stock");
    assertThat(mirror(1, a, b)).contains("stock", "--replace");
    mirror(0, a, b, "--replace");
    assertThat(clientB.content(PREFIX)).isEqualTo(clientA.content(PREFIX));
  }

  @Tag("slow")
  @Test
  void aPromotionFencesASinkThatWasRegisteredByHand() {
    LogCopy copy = new LogCopy(clusterA, 0, clusterB).start();
    await().until(() -> clientB.content("billing").size() == 1);
    assertThat(picsou(0, "promote", b, "--source", a)).contains("primary in epoch 1");
    clientA.put(PREFIX + "stock", "too late");
    await().until(() -> copy.failure() != null);
    assertThat(copy.failure()).hasMessageContaining("is fenced");
    assertThat(clientB.content(PREFIX)).containsEntry(PREFIX + "stock", "10");
  }

  @Tag("slow")
  @Tag("ci")
  @Test
  void clientsMoveBackAndForthWithSinksThatWereRegisteredByHand() {
    for (int epoch = 1; epoch <= 3; epoch++) {
      EtcdCluster from = epoch == 2 ? clusterB : clusterA;
      EtcdCluster to = epoch == 2 ? clusterA : clusterB;
      String key = "log-" + epoch;
      (epoch == 2 ? clientB : clientA).put(key, "1");
      try (LogCopy copy =
          new LogCopy(
                  key,
                  from,
                  0,
                  to,
                  EtcdConfig.FOREIGN_KEYS,
                  "replace",
                  EtcdConfig.FORWARD_APPLIED,
                  "true")
              .start()) {
        await()
            .failFast(() -> copy.failure() != null)
            .until(() -> clientA.count(key) == clientB.count(key));
        assertThat(picsou(1, "promote", to.endpoints(), "--lost", "--allow-incomplete"))
            .contains(
                "drains no Kafka topic",
                "To accept that, run: picsou promote %s --lost --allow-incomplete --skip drain"
                    .formatted(to.endpoints()));
        picsou(
            0,
            "promote",
            to.endpoints(),
            "--lost",
            "--allow-incomplete",
            "--skip",
            "drain",
            "--dry-run");
        assertThat(picsou(0, "promote", to.endpoints(), "--source", from.endpoints()))
            .contains("primary in epoch " + epoch);
      }
    }
  }

  @Tag("slow")
  @Test
  void eachLostOwnershipDoublesTheTtlOfTheNextOne() {
    clientA.put(LEASED, "held", clientA.grant(900));
    mirror(0, a, b);
    String owner =
        LeaseKeys.of(EtcdClient.bytes("picsou/mirror/" + PREFIX), "")
            .promotion("owner")
            .toStringUtf8();
    List<Long> ttls = new ArrayList<>();
    Consumer<String> endOwnership =
        line -> {
          if (line.startsWith("Verified") && ttls.size() < 3) {
            long lease = clientB.get(owner).getLease();
            ttls.add(clientB.grantedTtl(lease));
            clientB.revoke(lease);
          }
        };
    assertThat(picsou(endOwnership, 0, "promote", "--lost", b))
        .containsOnlyOnce("Restored 1 lease")
        .containsOnlyOnce("Raised the revision");
    assertThat(ttls).containsExactly(5L, 10L, 20L);
  }

  @Tag("slow")
  @Test
  void aFenceWithoutAResponseMayHaveTakenEffect() {
    try (EtcdCluster standby =
        EtcdCluster.startOnSlowDisks(directory.resolve("slow"), 1, Duration.ZERO, Map.of())) {
      mirror(0, a, standby.endpoints());
      Consumer<String> stall =
          line -> {
            if (line.contains("Any later writes")) {
              standby.disk(0).stall();
            }
          };
      long start = System.nanoTime();
      assertThat(picsou(stall, 1, "promote", "--lost", standby.endpoints(), "--give-up=22"))
          .contains("The fence may have taken effect")
          .doesNotContain("nothing is lost");
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(22));
      standby.disk(0).recover();
      assertThat(picsou(0, "promote", "--lost", standby.endpoints())).contains("Clients may write");
    }
  }
}
