package io.picsou.standby.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.standby.failover.CopyVerifier.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares clusters that compact while they are read. The tests replicate by hand. */
@Tag("slow")
class ComparisonsIT {
  private static final int KEYS = 300;

  @TempDir private Path directory;
  private EtcdCluster a;
  private EtcdCluster b;
  private EtcdClient atA;
  private EtcdClient atB;
  private final List<KvClient> clients = new ArrayList<>();
  private int visits;

  @BeforeEach
  void start() {
    a = EtcdCluster.start(directory.resolve("a"), 1);
    b = EtcdCluster.start(directory.resolve("b"), 1);
    atA = a.client(0);
    atB = b.client(0);
    List<RequestOp> puts =
        IntStream.range(0, KEYS)
            .mapToObj(i -> EtcdClient.putOp("in/large" + i, "x".repeat(10_000)))
            .toList();
    Lists.partition(puts, 100).forEach(atA::txn);
    Lists.partition(puts, 100).forEach(atB::txn);
    moveCheckpoint();
  }

  @AfterEach
  void stop() {
    clients.forEach(KvClient::close);
    atA.close();
    atB.close();
    a.close();
    b.close();
  }

  private Site site(String endpoint, Map<String, String> login) {
    Map<String, String> settings = new HashMap<>(login);
    settings.put(EtcdConfig.ENDPOINTS, endpoint);
    EtcdConfig config = EtcdConfig.of(settings);
    clients.add(new KvClient(config, Duration.ofSeconds(60)));
    return Site.ofMirror(
        endpoint, Iterables.getLast(clients), config, List.of(endpoint), EtcdClient.bytes("in/"));
  }

  private Site site(EtcdCluster cluster) {
    return site(cluster.endpoints(), Map.of());
  }

  private void moveCheckpoint() {
    atB.put(
        "picsou/mirror/in/",
        "v1 revision=%s:0000000000000000 copied=all cluster=1 prefix=in/ lease=1 from=a:2379"
            .formatted(atA.revision()));
  }

  /** Counts the keys that are compared, and compacts both clusters several times in each scan. */
  private void compactOften() {
    if (++visits % 50 == 0) {
      atA.compact(atA.put("other", ""));
      moveCheckpoint();
      atB.compact(atB.revision());
    }
  }

  /** etcd synchronizes new watches every 100 ms. A compaction before that cancels them. */
  private static void awaitSynchronizedWatch(EtcdCluster cluster) {
    EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()));
    await()
        .until(
            () -> MemberMetrics.read(config, cluster.endpoint(0)),
            metrics ->
                metrics.gauge("etcd_debugging_mvcc_watcher_total") > 0
                    && metrics.gauge("etcd_debugging_mvcc_slow_watcher_total") == 0);
  }

  @Test
  void aVerificationVisitsEachKeyOnce() throws InterruptedException {
    CopyVerifier verifier =
        new CopyVerifier(site(a), site(b), (activity, done, total) -> compactOften());
    assertThat(verifier.verify(atA.revision()))
        .isEqualTo(new CopyVerifier.Result(Status.EQUAL, KEYS, List.of()));
    assertThat(visits).isEqualTo(KEYS + 1);

    atB.delete("in/large99");
    assertThat(verifier.verify(atA.revision()).status()).isNotEqualTo(Status.EQUAL);
    assertThat(
            new CopyVerifier(site(a), site(b), ProgressListener.NONE)
                .verify(atA.revision())
                .differences())
        .containsExactly("in/large99");
  }

  @Test
  void aVerificationResumesWhenTheTargetHasCaughtUp() throws InterruptedException {
    CopyVerifier verifier =
        new CopyVerifier(
            site(a), site(b), (activity, done, total) -> visits += done < total ? 1 : 0);
    long goal = atA.put("in/large50", "new");
    assertThat(verifier.verify(goal).status()).isEqualTo(Status.LAGGING);
    atB.put("in/large50", "new");
    moveCheckpoint();
    assertThat(verifier.verify(goal).status()).isEqualTo(Status.EQUAL);
    assertThat(visits).isEqualTo(KEYS - 1);
  }

  @Test
  void aFloorIsRecordedOnlyIfAllKeysAreAboveTheSource() throws InterruptedException {
    Site target = site(b);
    CopyVerifier verifier = new CopyVerifier(site(a), target, ProgressListener.NONE);
    verifier.verify(atA.revision());
    verifier.recordFloor();
    assertThat(target.readFloor()).isZero();

    long floor = atB.revision();
    atB.content("in/").forEach(atB::put);
    verifier.verify(atA.revision());
    verifier.recordFloor();
    assertThat(target.readFloor()).isEqualTo(floor);
  }

  @Test
  void aPreparedSwitchFindsEveryDifferenceWithoutAScan() throws InterruptedException {
    atA.put("in/k0", "differs from the start");
    ProgressListener compactDuringTheScan =
        (activity, done, total) -> {
          if (visits == 0) {
            awaitSynchronizedWatch(a);
            awaitSynchronizedWatch(b);
          }
          compactOften();
        };
    try (LiveComparison live = new LiveComparison(site(a), site(b), compactDuringTheScan)) {
      assertThat(live.prepare()).isTrue();
      visits = 0;
      Random random = new Random(1);
      for (int round = 0; round < 150; round++) {
        for (int i = random.nextInt(4); i > 0; i--) {
          EtcdClient side = random.nextBoolean() ? atA : atB;
          String key = "in/k" + random.nextInt(3);
          switch (random.nextInt(4)) {
            case 0 -> side.delete(key);
            case 1 -> side.compact(side.put("other", ""));
            default -> side.put(key, "" + random.nextInt(2));
          }
        }
        List<String> differing =
            Stream.of("in/k0", "in/k1", "in/k2")
                .filter(key -> !atA.get(key).getValue().equals(atB.get(key).getValue()))
                .toList();
        LiveComparison.Result result = live.compare();
        assertThat(result.differences()).isEqualTo(differing);
        assertThat(result.hasAllWrites()).isEqualTo(differing.isEmpty());
      }
      assertThat(visits).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnExpiryIsNoWrite(boolean throughProxy) throws InterruptedException {
    long lease = atA.grant(900);
    atA.put("in/leased", "", lease);
    try (LiveComparison live =
        new LiveComparison(
            site(throughProxy ? a.startProxy() : a.endpoints(), Map.of()),
            site(b),
            ProgressListener.NONE)) {
      assertThat(live.prepare()).isTrue();
      long writes = live.compare().writes();
      atA.revoke(lease);
      assertThat(live.compare().writes()).isEqualTo(writes);
      atA.delete("in/large1");
      atB.delete("in/large1");
      assertThat(live.compare().writes()).isNotEqualTo(writes);
    }
  }

  @Test
  void aUserWhoMayReadOnlyTheRangeScans() throws InterruptedException {
    Etcdctl.addUser(a, "guest", List.of(), List.of("in/"));
    Etcdctl.enableAuthentication(a);
    Site source =
        site(a.endpoints(), Map.of(EtcdConfig.USER, "guest", EtcdConfig.PASSWORD, "secret"));
    try (LiveComparison live = new LiveComparison(source, site(b), ProgressListener.NONE)) {
      assertThat(live.prepare()).isFalse();
      atB.delete("in/large99");
      assertThat(live.compare().differences()).containsExactly("in/large99");
    }
  }

  @Test
  void aRestoreThatUsesItsRevisionsAgainIsNoticed() throws InterruptedException {
    Path backup = directory.resolve("backup");
    Etcdctl.save(b, backup);
    atA.put("in/lost", "1");
    atB.put("in/lost", "1");
    try (LiveComparison live = new LiveComparison(site(a), site(b), ProgressListener.NONE)) {
      live.prepare();
      atB.put("other", "before");
      assertThat(live.compare().status()).isEqualTo(Status.EQUAL);
      b.restore(backup, true);
      try (EtcdClient restored = b.client(0)) {
        IntStream.range(0, 3).forEach(i -> restored.put("other", "after"));
      }
      assertThat(live.compare().differences()).containsExactly("in/lost");
    }
  }

  @Test
  void aPreparationThatKeepsLosingItsWatchSaysSo() throws InterruptedException {
    // Each of the three attempts ends below the revision at which its watch has begun.
    Deque<Path> backups = new ArrayDeque<>();
    for (int attempt = 0; attempt < 3; attempt++) {
      backups.push(directory.resolve("backup-" + attempt));
      Etcdctl.save(b, backups.peek());
      atB.put("other", "lost");
    }
    ProgressListener restoreAtTheEnd =
        (activity, done, total) -> {
          if (done == KEYS - 1) {
            b.restore(backups.pop(), true);
          }
        };
    try (LiveComparison live = new LiveComparison(site(a), site(b), restoreAtTheEnd)) {
      assertThat(live.prepare()).isFalse();
    }
  }

  @Test
  void oldKeysThatAreWrittenAgainNeedNoComparison() throws InterruptedException {
    Site standby = site(b);
    try (ChangeFeed feed = ChangeFeed.open(standby, suffix -> true, atB.revision())) {
      atB.txn(
          List.of(
              Requests.rewrite(EtcdClient.bytes("in/large1")),
              Requests.put(standby.keys().rewrite(), EtcdClient.bytes("v1"))));
      assertThat(feed.take(atB.put("in/large2", "new")))
          .containsOnlyKeys(List.of(EtcdClient.bytes("large2")));
    }
  }
}
