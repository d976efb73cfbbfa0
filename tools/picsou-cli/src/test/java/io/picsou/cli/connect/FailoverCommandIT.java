package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.picsou.cli.Picsou;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Failover with real etcd clusters, and a {@link FakeLink} instead of Kafka Connect. Clients switch
 * to the other side and back, and then one side is lost. Side b is behind etcd's gRPC proxy.
 */
@Tag("slow")
class FailoverCommandIT {
  @TempDir private Path directory;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private EtcdCluster a;
  private EtcdCluster b;
  private FakeLink mirror;
  private MovingClients clients;
  private Path pair;
  private Operator operator;

  @BeforeEach
  void start() throws Exception {
    a = closeLater(EtcdCluster.start(directory.resolve("a"), 1));
    b = closeLater(EtcdCluster.start(directory.resolve("b"), 1));
    mirror = closeLater(new FakeLink());
    clients = closeLater(new MovingClients());
    pair =
        Files.write(
            directory.resolve("pair.properties"),
            List.of(
                FakeLink.NO_DRAIN_REPORTS,
                "a.etcd.endpoints=" + a.endpoints(),
                "a.workers=" + mirror.workers("a").address(),
                "b.etcd.endpoints=" + b.startProxy(),
                "b.workers=" + mirror.workers("b").address()));
    operator = new Operator(pair, clients, Map.of("a", a, "b", b));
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
  void clientsMoveAndNothingIsLostOrOld() throws Exception {
    clients.writeTo(a);
    refusesToReplaceKeysOfOthers();
    assertThat(operator.connect(0, "start", "a", "b")).contains("b has all");
    assertThat(operator.connect(0, "stop")).contains("Nothing is copied any more");
    assertThat(operator.connect(0, "start", "a", "b")).contains("started", "b has all");

    assertThat(operator.connect(1, "start", "b", "a")).contains("picsou connect failover");
    assertThat(operator.connect(0, "failover", "b")).contains("Verified ", "a has all");
    assertThat(operator.connect(0, "failover", "a", "--skip=verification"))
        .doesNotContain("Verified ")
        .contains("b has all");
    assertThat(operator.connect(0, "failover", "a")).as("again").contains("b has all");
    clients.assertNothingIsLostOrOld(a, b);

    loseA();
    clients.assertNothingIsLostOrOld(a, b);
  }

  @Test
  void theStatusNamesThePrimaryBeforeAndAfterItsLoss() throws Exception {
    assertThat(operator.connect(1, "status")).contains("The primary is unknown");
    operator.connect(0, "start", "a", "b");
    assertThat(operator.connect(0, "status", "--max-age-seconds=0"))
        .contains("The primary is a.", "copy of a in b", "one worker can stop the copy");
    operator.connect(0, "stop");
    mirror.workers("a").kill();
    a.kill(0);
    assertThat(operator.connect(1, "status", "--json", "--give-up=5"))
        .contains("{\"primary\":\"a\",\"standby\":\"b\"", "a-to-b-etcd-sink is stopped");
    operator.connect(0, "failover", "b", "--lost");
    a.restartAll(0);
    assertThat(operator.connect(1, "status")).contains("The primary is b.", "a is not a standby");
  }

  @Test
  void checkAndStatusReportWhatAPromotionWouldRefuse() throws Exception {
    operator.connect(0, "start", "a", "b");
    assertThat(operator.connect(0, "status", "--max-age-seconds=0")).doesNotContain("refused");
    operator.connect(0, "stop");
    try (EtcdClient standby = b.client(0)) {
      LeaseKeys layout = LeaseKeys.of(EtcdClient.bytes("picsou/applied/a"), "picsou/applied/");
      standby.delete(layout.fact(SourceFact.SHIFT).toStringUtf8());
    }
    String forecast = "warning: A promotion of b would be refused.";
    assertThat(operator.connect(0, "check")).contains(forecast, "--skip leases");
    assertThat(operator.connect(1, "status")).contains(forecast, "--skip leases");
    assertThat(operator.connect(1, "failover", "b", "--lost", "--skip=drain"))
        .contains("To accept that, run: picsou connect failover", "--skip leases");
  }

  @Test
  void theStatusReadsNoReplicatedKeys() throws Exception {
    int valueBytes = 500_000;
    try (EtcdClient primary = a.client(0)) {
      primary.put("/plain", "v".repeat(valueBytes));
      primary.put("/leased", "v".repeat(valueBytes), primary.grant(600));
    }
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, b.endpoints()));
    MemberMetrics before = MemberMetrics.read(config, b.endpoint(0));
    assertThat(operator.connect(1, "status")).doesNotContain("promotion", "Cannot tell");
    MemberMetrics after = MemberMetrics.read(config, b.endpoint(0));
    for (String direction : List.of("sent", "received")) {
      String bytes = "etcd_network_client_grpc_%s_bytes_total".formatted(direction);
      assertThat(after.gauge(bytes) - before.gauge(bytes)).as(bytes).isBetween(1L, 50_000L);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd-sink", "picsou-source", "etcd-sink,picsou-source"})
  void aStandbyThatLacksAConnectorIsPromotedOnlyIfTheDrainIsSkipped(String deleted) {
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    List.of(deleted.split(",", -1)).forEach(each -> mirror.workers("b").delete("a-to-b-" + each));
    mirror.workers("a").kill();
    a.kill(0);

    assertThat(operator.connect(1, "failover", "b", "--lost"))
        .contains("is not registered", "--skip drain")
        .doesNotContain("Fenced");
    assertThat(operator.connect(0, "failover", "b", "--lost", "--skip=drain"))
        .contains("Clients may write");
  }

  @Test
  void aProtectedPrimaryIsNotCopiedIntoAnOpenStandby() throws Exception {
    Etcdctl.enableAuthentication(a);
    Files.writeString(pair, Files.readString(pair) + "a.etcd.user=root\na.etcd.password=secret\n");
    String leak = "etcd of b has authentication disabled";
    assertThat(operator.connect(1, "check", "a")).contains("error: " + leak);
    assertThat(operator.connect(1, "start", "a", "b")).contains(leak).doesNotContain("registered");
  }

  @Test
  void aPairBetweenHostsNeedsASecret() throws Exception {
    Files.writeString(pair, Files.readString(pair) + "b.picsou.receiving.places=b0:7100-7109\n");
    assertThat(operator.connect(1, "check", "a")).containsOnlyOnce("openssl req");
    assertThat(operator.connect(1, "start", "a", "b"))
        .contains("picsou.secret")
        .doesNotContain("registered");
  }

  @Test
  void verifyNamesTheReplicatedKeysThatDiffer() throws Exception {
    Files.writeString(pair, Files.readString(pair) + "etcd.exclude.prefixes=/local/\n");
    assertThat(operator.connect(1, "verify")).contains("Neither side is a standby");
    try (EtcdClient primary = a.client(0);
        EtcdClient standby = b.client(0)) {
      primary.put("/local/a", "1");
      primary.put("/gone", "1");
      clients.writeTo(a);
      operator.connect(0, "start", "a", "b");
      assertThat(operator.connect(0, "verify")).containsPattern("(?m)^0 of ");
      standby.delete("/gone");
      standby.put("/extra", "1");
      assertThat(operator.connect(1, "verify"))
          .contains("/gone is missing", "/extra is in the target only", "2 of ");
      String settings = Files.readString(pair);
      Files.writeString(pair, settings + "etcd.include.prefixes=/misspelled/\n");
      assertThat(operator.connect(1, "verify")).contains("no key has the prefix /misspelled/");
      Files.writeString(pair, settings + "etcd.include.prefixes=client/\n");
      assertThat(operator.connect(0, "verify")).contains("Not checked: any other keys");
    }
  }

  @ParameterizedTest(name = "with digests: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("ci")
  void aLinkIsNotResumedAfterThePrimaryHasLostWrites(boolean proves) throws Exception {
    Files.writeString(pair, Files.readString(pair) + (proves ? "" : "etcd.on.restore=snapshot\n"));
    operator.connect(0, "start", "a", "b");
    Path backup = directory.resolve("backup");
    Etcdctl.save(a, backup);
    try (EtcdClient primary = a.client(0)) {
      primary.put("/lost", "1");
    }
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    a.restore(backup, true);
    try (EtcdClient primary = a.client(0)) {
      for (int i = 0; i < 20; i++) {
        primary.put("/new" + i, "1");
      }
      long revision = primary.revision();
      assertThat(operator.connect(1, "start", "a", "b"))
          .contains(proves ? "their histories" : "/lost", "--lost", "--replace")
          .doesNotContain("started");
      assertThat(operator.connect(1, "failover", "b")).contains("--lost").doesNotContain("started");
      assertThat(primary.revision()).isEqualTo(revision);
    }
    assertThat(operator.connect(0, "start", "a", "b", "--replace"))
        .contains("/lost", "rescue file");
  }

  @Test
  void theNextCommandRestoresAConnectorThatWasBeingMoved() throws Exception {
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    mirror.workers("b").keepOnlyBackup("a-to-b-etcd-sink");
    assertThat(operator.connect(0, "start", "a", "b"))
        .contains("restored a-to-b-etcd-sink")
        .doesNotContain("registered");

    operator.connect(0, "stop");
    mirror.workers("b").keepOnlyBackup("a-to-b-picsou-source");
    assertThat(operator.connect(0, "failover", "b", "--lost", "--dry-run"))
        .contains("Would apply the entries")
        .doesNotContain("restored");
    assertThat(operator.connect(0, "failover", "b", "--lost"))
        .contains("started a-to-b-picsou-source", "started a-to-b-etcd-sink");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--lost", "--give-up=60"})
  void aFencedPromotionDoesNotAskTheWorkers(String option) {
    operator.stopMovingClients();
    operator.connect(0, "start", "a", "b");
    operator.runUntil("Fenced", "failover", "b", option);
    List<String> events = new CopyOnWriteArrayList<>();
    List.of("a", "b").forEach(side -> mirror.workers(side).beforeEachRequest(events::add));
    operator.listen(events::add);

    assertThat(operator.connect(0, "failover", "b", option))
        .contains("removed a-to-b-etcd-sink", "a has all");

    // The first contact is sent in the background.
    assertThat(events.stream().takeWhile(each -> !each.contains("Clients may write")))
        .noneMatch(each -> each.matches("\\w+ /connector.{2,}"));
  }

  @Test
  void aNewCopyThatIsInterruptedBeforeItBeginsLeavesTheOldOnePromotable() {
    operator.connect(0, "start", "a", "b");
    operator.runUntil("registered a-to-b-picsou-source", "start", "a", "b", "--replace");
    mirror.workers("a").kill();
    a.kill(0);

    assertThat(operator.connect(1, "failover", "b", "--lost"))
        .contains("another link", "--skip drain")
        .doesNotContain("Fenced");
    assertThat(operator.connect(0, "failover", "b", "--lost", "--skip=drain"))
        .contains("Clients may write");
  }

  @ParameterizedTest
  @CsvSource({"a, 6", "b, 18"})
  void aDisasterFailoverWaitsForASlowWorker(String side, int seconds) {
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    a.kill(0);
    CompletableFuture<String> awake = new CompletableFuture<>();
    mirror
        .workers(side)
        .beforeEachRequest(
            request -> awake.completeOnTimeout(request, seconds, TimeUnit.SECONDS).join());

    assertThat(operator.connect(0, "failover", "b", "--lost"))
        .contains("started a-to-b-picsou-sink", "Clients may write");
  }

  @Test
  void onlyASinkOfTheSameKeysPreventsASecondPair() throws Exception {
    String sides = Files.readString(pair);
    Files.writeString(pair, sides + "etcd.include.prefixes=/east/");
    operator.connect(0, "start", "a", "b");
    String renamed = sides.replaceAll("(?m)^a", "p").replaceAll("(?m)^b", "q");

    Files.writeString(pair, renamed + "etcd.include.prefixes=/west/");
    assertThat(operator.connect(0, "start", "p", "q", "--dry-run")).contains("Would");

    Files.writeString(pair, renamed + "etcd.include.prefixes=/");
    assertThat(operator.connect(1, "start", "p", "q", "--replace", "--dry-run"))
        .contains("Another connector writes");
  }

  /** The snapshot after the switch would take two and a half minutes. */
  @Test
  void noCommandWaitsForAPacedSnapshot() {
    operator.stopMovingClients();
    try (EtcdClient first = a.client(0);
        EtcdClient second = b.client(0)) {
      long lease = first.grant(3_600);
      for (int i = 0; i < 160; i++) {
        first.put("/k" + i, "x".repeat(60_000), lease);
      }
      operator.connect(0, "start", "a", "b");

      assertThat(operator.connect(0, "failover", "b")).contains("stays a complete copy");
      assertThat(operator.connect(0, "status", "--json", "--max-age-seconds=0"))
          .contains("\"copiedPercent\":null");
      assertThat(operator.connect(0, "failover", "a")).doesNotContain("copied");
      assertThat(SnapshotMarker.isPacing(second.get("picsou/applied/snapshot/b").getValue()))
          .isTrue();

      // A sink that refills a wiped standby from the topic records this.
      second.put("picsou/applied/state/a", "v1 incomplete");
      assertThat(operator.connect(1, "status"))
          .contains("is incomplete, and waits for a paced snapshot", "picsou connect start");
      operator.connect(0, "start", "a", "b");
      assertThat(SnapshotMarker.parse(first.get("picsou/applied/snapshot/a").getValue()).isPaced())
          .isFalse();

      first.put("picsou/applied/snapshot/a", "begin paced");
      assertThat(operator.connect(0, "failover", "b", "--lost", "--give-up=20"))
          .contains("Clients may write");
      assertThat(SnapshotMarker.isPacing(first.get("picsou/applied/snapshot/a").getValue()))
          .isTrue();
    }
  }

  @Test
  void aSecondCommandLeavesTheNewConnectorsOfTheFirstAlone() {
    assertThat(duringRegistration(() -> operator.connect(1, "start", "a", "b", "--give-up=1")))
        .contains("still changing")
        .doesNotContain("removed");
  }

  /** Runs a command while a start from a to b registers its connectors, and returns its output. */
  private String duringRegistration(Supplier<String> second) {
    List<String> outputs = new ArrayList<>();
    StringWriter output =
        new StringWriter() {
          @Override
          public void flush() {
            if (outputs.isEmpty() && toString().contains("registered")) {
              outputs.add(second.get());
            }
          }
        };
    int exitCode =
        Picsou.commandLine()
            .setOut(new PrintWriter(output, true))
            .execute("connect", "start", pair.toString(), "a", "b");
    assertThat(exitCode).as("%s", output).isZero();
    return outputs.get(0);
  }

  @Test
  void aCommandOfTheOtherDirectionWaitsToo() {
    assertThat(
            duringRegistration(
                () -> operator.connect(1, "start", "b", "a", "--replace", "--give-up=1")))
        .contains("still changing")
        .doesNotContain("removed");
  }

  @Test
  void aDisasterFailoverTakesTheLockOfAHangingCommandAndKeepsItWhileTheSinkStarts() {
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    try (EtcdClient standby = b.client(0)) {
      standby.put("picsou/applied/lock/a", "v1");
    }

    assertThat(operator.connect(0, "failover", "b", "--lost"))
        .contains("Interrupted another command", "Clients may write")
        .doesNotContain("lost its lock");
  }

  @Test
  @Tag("ci")
  void theSnapshotOfAWipedPrimaryIsNotDrained() throws Exception {
    operator.connect(0, "start", "a", "b");
    operator.connect(0, "stop");
    a.wipe();
    assertThat(operator.connect(0, "failover", "b", "--lost", "--dry-run"))
        .contains("Would apply the entries");

    // A source without etcd.on.restore renumbers its log, and sends a snapshot.
    long shift = SourceFact.RENUMBERED;
    try (EtcdClient wiped = a.client(0)) {
      wiped.put(
          "picsou/applied/snapshot/a",
          SnapshotMarker.first(shift, SnapshotSpeed.full(1024), "00000000").value().toStringUtf8());
    }
    mirror.workers("b").reportOffset(shift + 2, shift);
    mirror.workers("a").kill();
    assertThat(operator.connect(1, "failover", "b", "--lost", "--give-up=1"))
        .as("with only the primary's marker")
        .contains("may delete its keys")
        .doesNotContain("started");

    a.kill(0);
    mirror.workers("a").start();
    mirror.workers("a").reportOffset(shift + 2, shift);
    assertThat(operator.connect(1, "failover", "b", "--lost", "--give-up=1"))
        .as("with only the source's offsets")
        .contains("may delete its keys")
        .doesNotContain("started");
  }

  @Test
  void aRefusedPromotionDoesNotRecommendACopyFromTheLostSide() throws Exception {
    String allKeys = Files.readString(pair);
    Files.writeString(pair, allKeys + "etcd.include.prefixes=/x/");
    operator.connect(0, "start", "a", "b");
    Files.writeString(pair, allKeys);

    assertThat(operator.connect(1, "failover", "b", "--lost"))
        .contains("Undo that change")
        .doesNotContain("--replace");
  }

  private void refusesToReplaceKeysOfOthers() {
    try (EtcdClient client = new EtcdClient(b.endpoint(0))) {
      client.put("mine", "1");
      assertThat(operator.connect(1, "start", "a", "b")).contains("key mine", "--replace");
      client.delete("mine");
    }
  }

  /**
   * The cluster that clients write to dies with its workers, after a write that has not left it.
   */
  private void loseA() throws Exception {
    assertThat(operator.connect(0, "stop")).contains("stopped a-to-b-etcd-sink");
    mirror.workers("a").kill();
    try (EtcdClient late = new EtcdClient(a.endpoint(0))) {
      late.put("late", "1");
    }
    a.kill(0);
    assertThat(operator.connect(1, "failover", "b")).contains("no worker of a answers");
    assertThat(operator.connect(0, "failover", "b", "--lost")).contains("b has no copy yet");

    assertThat(operator.connect(0, "failover", "b", "--lost"))
        .as("while a is still lost")
        .contains("b has no copy yet");
    a.restartAll(0);
    assertThat(operator.connect(1, "failover", "b", "--lost", "--give-up=1"))
        .as("without the workers of a")
        .contains("b has no copy yet");
    mirror.workers("a").start();
    assertThat(operator.connect(1, "failover", "b")).contains("key late", "--replace");
    assertThat(operator.connect(0, "failover", "b", "--lost")).contains("a has all");
  }
}
