package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import io.picsou.cli.connect.FakeWorkers.Phase;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.SiteStatus;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.RestSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the commands of a pair while a worker is starting or etcd does not answer. The etcd clusters
 * are real, and a {@link FakeLink} replaces Kafka Connect.
 */
@Tag("slow")
class MissingAnswersIT {
  @TempDir private Path directory;
  private final Closer servers = Closer.create();
  private EtcdCluster a;
  private EtcdCluster b;
  private FakeLink link;
  private Path pair;
  private Operator operator;

  private interface Addresses {
    String of(FakeWorkers workers) throws IOException;
  }

  @BeforeEach
  void start() throws IOException {
    a = EtcdCluster.start(directory.resolve("a"), 1);
    servers.register(a::close);
    b = EtcdCluster.start(directory.resolve("b"), 1);
    servers.register(b::close);
    link = new FakeLink();
    servers.register(link::close);
    pair = directory.resolve("pair.properties");
    operator = new Operator(pair, new MovingClients(), Map.of("a", a, "b", b));
    operator.stopMovingClients();
    list(FakeWorkers::address);
    operator.connect(0, "start", "a", "b");
  }

  @AfterEach
  void stop() throws IOException {
    servers.close();
  }

  private void list(Addresses addresses) throws IOException {
    Files.write(
        pair,
        List.of(
            FakeLink.NO_DRAIN_REPORTS,
            "a.etcd.endpoints=" + a.endpoints(),
            "a.workers=" + addresses.of(link.workers("a")),
            "b.etcd.endpoints=" + b.endpoints(),
            "b.workers=" + addresses.of(link.workers("b"))));
  }

  private Map<String, Map<String, String>> settings() {
    Map<String, Map<String, String>> all = new TreeMap<>(link.workers("a").settings());
    all.putAll(link.workers("b").settings());
    return all;
  }

  @Test
  @Tag("ci")
  void aListedWorkerThatIsStartingChangesNothing() throws IOException {
    runAllCommands(each -> each.addWorker(() -> Phase.NO_RESOURCES) + "," + each.address());
  }

  /** Every other request reaches the starting worker, up to a number of requests per command. */
  @ParameterizedTest
  @CsvSource({"NO_RESOURCES, 200", "NO_CONNECTORS, 20"})
  void aStartingWorkerBehindALoadBalancerChangesNothing(Phase phase, int limit) throws IOException {
    runAllCommands(each -> {
      AtomicInteger requests = new AtomicInteger();
      return each.addWorker(() -> {
        int number = requests.getAndIncrement();
        return number < limit && number % 2 == 0 ? phase : Phase.READY;
      });
    });
  }

  private void runAllCommands(Addresses withStartingWorker) throws IOException {
    Map<String, Map<String, String>> before = settings();
    assertThat(before.get("a-to-b-etcd-source")).containsKey("etcd.history.proof");
    list(withStartingWorker);
    assertThat(operator.connect(0, "start", "a", "b")).doesNotContain("changed the settings");
    assertThat(settings()).isEqualTo(before);

    list(withStartingWorker);
    assertThat(operator.connect(0, "status", "--max-age-seconds=0", "--give-up=60"))
        .contains("The primary is a.");

    list(withStartingWorker);
    assertThat(operator.connect(0, "failover", "b")).contains("The switch is complete");
    assertHasUsualSettings("b", "a");

    // The fake sink reports no end of its topic, so the drain takes this whole time.
    list(withStartingWorker);
    assertThat(operator.connect(0, "failover", "a", "--lost", "--give-up=10"))
        .contains("started b-to-a-etcd-sink", "Clients may write");
    assertHasUsualSettings("a", "b");

    list(withStartingWorker);
    operator.connect(0, "stop", "--remove");
    assertThat(settings()).isEmpty();
  }

  /** A start without the starting worker would correct any other settings. */
  private void assertHasUsualSettings(String from, String to) throws IOException {
    Map<String, Map<String, String>> before = settings();
    list(FakeWorkers::address);
    operator.connect(0, "start", from, to);
    assertThat(before).hasSize(4).isEqualTo(settings());
  }

  @Test
  void aCommandWaitsForTheOnlyWorkerThatIsNotDown() throws IOException {
    Map<String, Map<String, String>> before = settings();
    AtomicReference<Phase> phase = new AtomicReference<>(Phase.NO_RESOURCES);
    list(each -> "localhost:" + LocalPorts.next() + "," + each.addWorker(phase::get));
    // The first contact has ended by then.
    after(6, () -> phase.set(Phase.READY));

    operator.connect(0, "start", "a", "b");
    assertThat(settings()).isEqualTo(before);
  }

  @Test
  void aWorkerThatFinishesItsStartupMayRunTasks() throws IOException {
    AtomicReference<Phase> phase = new AtomicReference<>(Phase.NO_RESOURCES);
    list(each -> {
      String starting = each.addWorker(phase::get);
      each.reportTasksAt(starting);
      return each.address() + "," + starting;
    });
    operator.listen(line -> {
      if (line.contains("started")) {
        phase.set(Phase.READY);
      }
    });

    assertThat(operator.connect(0, "start", "a", "b")).contains("started");
  }

  @Test
  void theStatusAdvisesNothingAboutRolesThatItHasNotRead() {
    a.kill(0);
    b.kill(0);
    assertThat(operator.connect(1, "status", "--give-up=1"))
        .contains("The primary is unknown", "The etcd cluster of a")
        .doesNotContain("No side records");
  }

  @Test
  void theFirstContactWaitsForAClusterThatAcceptsConnections() {
    b.pause(0);
    after(18, () -> b.resume(0));
    operator.connect(0, "start", "a", "b");
  }

  @Test
  void aClusterIsNotUsedWithALogNameThatItHasFailedToReport() throws Exception {
    Pair sides = Pair.read(pair);
    PairLink direction = PairLink.withNewId(sides, sides.side("a"), sides.side("b"), false);
    RestSecurity none = new RestSecurity(null, null, null, null);
    try (PairSession session =
        new PairSession(sides, none, ProgressOutput.silent(), Duration.ZERO, null)) {
      session.etcd(direction.to()).client();
      b.pause(0);
      PairLink assumed = session.logNames().current(direction, /* sourceIsLost= */ true);
      b.resume(0);

      assertThatThrownBy(() -> SiteStatus.read(session.site(assumed, assumed.to())))
          .isInstanceOf(RsmException.class);
    }
  }

  private static void after(int seconds, Runnable event) {
    CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(event);
  }
}
