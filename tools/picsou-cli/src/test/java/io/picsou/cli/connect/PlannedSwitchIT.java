package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.replication.records.RoleRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned switches under writes, with real etcd clusters and a {@link FakeLink}. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class PlannedSwitchIT {
  private static final long TTL = 900;
  private static final String STAYS = "stays a complete copy";

  /** The candidates for a lock, in the order of their arrival. */
  private static final List<String> QUEUE = List.of("lock/c", "lock/a", "lock/b");

  @TempDir private Path directory;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private EtcdCluster a;
  private EtcdCluster b;
  private EtcdClient atA;
  private EtcdClient atB;
  private FakeLink mirror;
  private MovingClients clients;
  private Operator operator;

  @BeforeEach
  void start() throws Exception {
    a = closeLater(EtcdCluster.start(directory.resolve("a"), 1));
    b = closeLater(EtcdCluster.start(directory.resolve("b"), 1));
    atA = closeLater(a.client(0));
    atB = closeLater(b.client(0));
    mirror = closeLater(new FakeLink());
    clients = closeLater(new MovingClients());
    // At full speed, the clients would take all CPUs while the commands wait.
    clients.pauseFor(Duration.ofMillis(50));
    Path pair =
        Files.write(
            directory.resolve("pair.properties"),
            List.of(
                FakeLink.NO_DRAIN_REPORTS,
                "a.etcd.endpoints=" + a.endpoints(),
                "a.workers=" + mirror.workers("a").address(),
                "b.etcd.endpoints=" + b.endpoints(),
                "b.workers=" + mirror.workers("b").address()));
    operator = new Operator(pair, clients, Map.of("a", a, "b", b));
    for (int i = 0; i < 8; i++) {
      atA.put("large/" + i, "x".repeat(200_000));
    }
    QUEUE.forEach(key -> atA.put(key, "", atA.grant(TTL)));
    operator.connect(0, "start", "a", "b");
    clients.writeTo(a);
    for (int seconds = 2; seconds < 10; seconds++) {
      atA.put("expiring/" + seconds, "", atA.grant(seconds));
    }
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    started.push(resource);
    return resource;
  }

  @AfterEach
  void stop() {
    assertAll(started.stream().<Executable>map(each -> each::close));
  }

  @Test
  @Tag("ci")
  void clientsSwitchThereAndBackWithoutANewCopy() {
    clients.pauseFor(Duration.ZERO);
    // From the second switch on, the old primary has the digest of an earlier link.
    for (String to : List.of("b", "a", "b", "a")) {
      assertThat(operator.connect(0, "failover", to)).contains(STAYS).doesNotContain("Copying");
      operator.connect(0, "status", "--max-age-seconds=0");
    }
    clients.stop();
    operator.connect(0, "start", "a", "b");
    assertThat(atA.content("client/")).isEqualTo(clients.expected());
    assertThat(atB.content("client/")).isEqualTo(clients.expected());
    assertThat(atB.content("picsou/applied/sources/")).containsOnlyKeys("picsou/applied/sources/b");
    assertThat(QUEUE).allMatch(key -> atB.get(key).getLease() == 0);
    assertLeasesAtA();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Clients may write",
        STAYS,
        "removed",
        "registered b-to-a-etcd-sink",
        "registered b-to-a-etcd-source",
        "registered b-to-a-picsou-source",
        "started b-to-a-picsou-source",
        "started b-to-a-picsou-sink",
        "a has all"
      })
  void theNewPrimaryIsLostDuringTheReversal(String lastLine) throws Exception {
    loseNewPrimaryAt(lastLine);
  }

  /** The workers still have the offsets of the earlier link in that direction. */
  @ParameterizedTest
  @ValueSource(strings = {"registered b-to-a-etcd-source", "registered b-to-a-picsou-source"})
  void theNewPrimaryIsLostDuringALaterReversal(String lastLine) throws Exception {
    operator.connect(0, "failover", "b");
    operator.connect(0, "failover", "a");

    loseNewPrimaryAt(lastLine);
  }

  @Test
  void theReverseLogTakesItsNameInTheTransactionThatEndsThePromotion() {
    operator.switchUntil("b", "Clients may write");

    assertThat(atB.get("picsou/applied/snapshot/b").getCreateRevision())
        .isEqualTo(atB.get("picsou/applied/role/a").getModRevision());
  }

  @Test
  void aLogThatTakesTheNameDuringThePromotionKeepsIt() {
    operator.listen(line -> {
      if (line.contains("Restored ")) {
        atB.put("picsou/applied/sources/b", "v1");
      }
    });

    assertThat(operator.connect(0, "failover", "b"))
        .contains("has just taken the name b", "a has all");
    assertThat(atB.content("picsou/applied/sources/"))
        .containsEntry("picsou/applied/sources/b", "v1")
        .containsKey("picsou/applied/sources/b-to-a");
  }

  private void loseNewPrimaryAt(String lastLine) throws Exception {
    operator.listen(line -> {
      if (line.contains("Clients may write to b")) {
        atB.put("session", "", atB.grant(TTL));
      }
    });
    operator.switchUntil("b", lastLine);
    clients.stop();
    mirror.workers("b").kill();
    b.kill(0);
    operator.stopMovingClients();
    long applied = appliedAtA();
    if (lastLine.equals("Clients may write")) {
      // The old primary is still demoted, and has its old revision.
      operator.connect(0, "failover", "a", "--lost", "--skip=revision");
    } else {
      operator.connect(0, "failover", "a", "--lost");
    }

    b.restartAll(0);
    long replicated =
        Math.max(role(a, "b").branch().revision(), role(b, "a").branch().promotedAt());
    assertThat(role(a, "b").branch().position()).isGreaterThanOrEqualTo(applied);
    assertThat(atA.content("client/")).isNotEmpty().isEqualTo(contentOfB(replicated));
    try (EtcdClient restarted = b.client(0)) {
      boolean hasSession = restarted.get("session").getModRevision() <= replicated;
      assertThat(atA.grantedTtl(atA.get("session").getLease()) > 0).isEqualTo(hasSession);
    }
    assertLeasesAtA();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Clients may write",
        "registered b-to-a-etcd-sink",
        "started b-to-a-picsou-source"
      })
  void anInterruptedReversalIsRepeatedWithoutANewCopy(String lastLine) {
    operator.switchUntil("b", lastLine);
    assertThat(operator.connect(0, "failover", "b"))
        .contains("a has all")
        .doesNotContain("Copying");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Clients may write", STAYS})
  void aCompactionLeadsToANewCopyWithoutConsent(String lastLine) {
    operator.switchUntil("b", lastLine);
    atB.revoke(atB.get("lock/c").getLease());
    atB.compact(atB.put("large/0", "changed"));
    assertThat(operator.connect(0, "failover", "b")).contains("Copying", "a has all");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Clients may write", STAYS})
  @Tag("ci")
  void lateWritesToTheOldPrimaryAreKept(String lastLine) {
    operator.switchUntil("b", lastLine);
    atA.put("late", "1", atA.grant(TTL));
    assertThat(operator.connect(1, "start", "b", "a")).contains("key late", "--replace");
    atA.delete("late");
    atA.delete("large/1");
    assertThat(operator.connect(1, "start", "b", "a")).contains("key large/1", "--replace");
  }

  @Test
  void aDeletionInTheStandbyAfterTheKeysWereReadPreventsTheSwitch() {
    deleteAt("Stop all clients", atB);
    assertThat(operator.connect(1, "failover", "b", "--give-up=1"))
        .contains("large/1")
        .doesNotContain("Fenced");
  }

  @Test
  @Tag("ci")
  void aDeletionInThePrimaryAtTheFencePreventsTheSwitch() {
    deleteAt("Fenced", atA);
    assertThat(operator.connect(1, "failover", "b")).contains("a has changed", "large/1");
  }

  @Test
  void aNewLeaseInThePrimaryAtTheFencePreventsTheSwitch() {
    operator.listen(line -> {
      if (line.contains("Fenced")) {
        atA.put("lock/a", "", atA.grant(TTL));
      }
    });
    assertThat(operator.connect(1, "failover", "b")).contains("a has changed", "lock/a");
  }

  @Test
  void aDeletionDuringThePromotionFailsItsVerification() {
    deleteAt("Restored ", atB);
    assertThat(operator.connect(1, "failover", "b", "--skip=revision,rewrite"))
        .contains("the keys have changed since the fence");
  }

  @Test
  void aKeyThatIsGoneDoesNotStopTheOthersFromBeingWrittenAgain() {
    deleteAt("raising the revision from", atB);
    long lastSeen = atA.revision();
    assertThat(operator.connect(1, "failover", "b"))
        .contains("the keys have changed since the fence");
    assertThat(atB.get("large/7").getModRevision()).isGreaterThan(lastSeen);
  }

  /** Returns the checkpoint of the reverse link, or 0 if it has none yet. */
  private long appliedAtA() {
    String checkpoint = atA.get("picsou/applied/b").getValue().toStringUtf8();
    return checkpoint.isEmpty() ? 0 : Long.parseLong(checkpoint);
  }

  private void deleteAt(String text, EtcdClient cluster) {
    operator.listen(line -> {
      if (line.contains(text)) {
        cluster.delete("large/1");
      }
    });
  }

  private void assertLeasesAtA() {
    List<KeyValue> queue = QUEUE.stream().map(atA::get).toList();
    assertThat(queue).allMatch(key -> atA.grantedTtl(key.getLease()) == TTL);
    assertThat(queue.stream().map(KeyValue::getCreateRevision)).isSorted().doesNotHaveDuplicates();
    assertThat(atA.content("expiring/").keySet().stream().map(atA::get))
        .allMatch(key -> key.getLease() != 0 || key.getVersion() == 0);
  }

  private static RoleRecord role(EtcdCluster cluster, String log) {
    try (EtcdClient client = cluster.client(0)) {
      return RoleRecord.parse(client.get("picsou/applied/role/" + log).getValue().toStringUtf8());
    }
  }

  private Map<String, String> contentOfB(long revision) {
    RangeRequest request =
        KeyInterval.ofPrefix(EtcdClient.bytes("client/")).request().setRevision(revision).build();
    try (EtcdClient client = b.client(0)) {
      return client.member().kv().range(request).getKvsList().stream()
          .collect(
              Collectors.toMap(
                  each -> each.getKey().toStringUtf8(), each -> each.getValue().toStringUtf8()));
    }
  }
}
