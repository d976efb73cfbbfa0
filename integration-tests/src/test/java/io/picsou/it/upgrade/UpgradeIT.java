package io.picsou.it.upgrade;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.cli.Picsou;
import io.picsou.cli.PicsouProcess;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows docs/upgrading.md from the {@link PreviousRelease} while a client writes, and then fails
 * over and back.
 */
@Tag("slow")
@Tag("ci")
class UpgradeIT {
  private static final Path WORK = TestFiles.workDirectory(UpgradeIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final int MEMBERS = 3;

  /** Both sides share the workers, so that one upgraded worker mixes the releases on both. */
  private static final int WORKERS = 2;

  private static final int CONNECTORS = 4;
  private static final String STOP_CLIENTS = "Stop all clients";
  private static final String PREVIOUS = "previous";
  private static final String CURRENT = "current";

  private final UpgradeClient client = new UpgradeClient();
  private final List<ConnectProcess> workers = new ArrayList<>();
  private final List<PicsouProcess> commands = new ArrayList<>();
  private PreviousRelease previous;
  private Path directory;

  /** If this ran before all tests, their report would not show that a shallow clone skips them. */
  @BeforeEach
  void buildThePreviousRelease(@TempDir Path work) throws Exception {
    previous = PreviousRelease.get(work);
  }

  @AfterEach
  void endProcesses() {
    commands.forEach(PicsouProcess::close);
    workers.forEach(ConnectProcess::kill);
  }

  @Test
  void aPairIsUpgradedWorkerByWorkerAndFailsOverAndBack() throws Exception {
    directory = Files.createDirectories(WORK.resolve("pair"));
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), MEMBERS);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), MEMBERS);
        KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
        client) {
      installBothReleases();
      for (int i = 0; i < WORKERS; i++) {
        workers.add(startWorker(PREVIOUS, i, kafka));
      }
      List<String> sides = Stream.concat(side("a", a), side("b", b)).toList();
      client.putLeasedKey(a);
      succeeds(previous("connect", "start", pairFile(sides), "a", "b"));
      KeyValue snapshotMarker = stored(a, "picsou/applied/snapshot/a");
      client.writeTo(a);
      client.awaitReplicationTo(b);
      awaitNewHeartbeat(b);

      upgradeWorker(0, kafka);
      await("each connector runs on both releases")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> spreadConnectors() == CONNECTORS);
      awaitNewHeartbeat(b);
      client.awaitReplicationTo(b);
      upgradeWorker(1, kafka);
      String pair = pairFile(sides);
      run("connect", "start", pair, "a", "b", rescueOption());
      client.awaitReplicationTo(b);
      assertThat(stored(a, "picsou/applied/snapshot/a"))
          .as("nothing was copied again")
          .isEqualTo(snapshotMarker);
      awaitNewHeartbeat(b);

      switchClients(b, "connect", "failover", pair, "b", rescueOption());
      client.awaitReplicationTo(a);
      switchClients(a, "connect", "failover", pair, "a", rescueOption());
      client.awaitReplicationTo(b);
      client.awaitAllIn(b);
      assertNothingWasOverwritten();
      workers.forEach(ConnectProcess::kill);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPairFailsOverWithTheSettingsOfThePreviousRelease(boolean isLost) throws Exception {
    directory = Files.createDirectories(WORK.resolve(isLost ? "lost" : "switched"));
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
        client) {
      installBothReleases();
      workers.add(startWorker(PREVIOUS, 0, kafka));
      List<String> sides = Stream.concat(side("a", a), side("b", b)).toList();
      client.putLeasedKey(a);
      succeeds(previous("connect", "start", pairFile(sides), "a", "b"));
      client.writeTo(a);

      upgradeWorker(0, kafka);
      String pair = pairFile(sides);
      client.awaitReplicationTo(b);
      awaitNewHeartbeat(b);
      run("connect", "status", pair);
      run("connect", "verify", pair);

      if (isLost) {
        client.awaitAllIn(b);
        a.kill(0);
        assertThat(run("connect", "failover", pair, "b", "--lost", rescueOption()))
            .contains("b has applied everything");
      } else {
        assertThat(run("connect", "failover", pair, "b", rescueOption()))
            .contains("stays a complete copy")
            .doesNotContain("changed the settings of");
        assertThat(stored(b, "picsou/applied/timeline/b").getVersion())
            .as("the new link proves its history")
            .isPositive();
        run("connect", "stop", pair);
      }
      client.assertPromotedWithAll(b);
      workers.forEach(ConnectProcess::kill);
    }
  }

  @Test
  void aMirrorIsUpgradedAndFailsOverAndBack() throws Exception {
    directory = Files.createDirectories(WORK.resolve("mirror"));
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        client) {
      client.putLeasedKey(a);
      client.writeTo(a);

      PicsouProcess upgraded = upgradeMirror(a, b);
      PicsouProcess back = switchTo(b, a, upgraded);
      switchTo(a, b, back);
      client.awaitAllIn(b);
      assertNothingWasOverwritten();
    }
  }

  @Test
  void aMirrorFailsBackAfterThePreviousReleaseHasFailedOver() throws Exception {
    directory = Files.createDirectories(WORK.resolve("promoted"));
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        client) {
      client.putLeasedKey(a);
      succeeds(previous("mirror", a.endpoints(), b.endpoints(), "--until-synced"));
      succeeds(previous("promote", b.endpoints(), "--source", a.endpoints()));
      client.writeTo(b);

      switchTo(a, b, upgradeMirror(b, a));
      client.awaitAllIn(b);
      assertNothingWasOverwritten();
    }
  }

  /** Starts a mirror of the previous release, and returns the instance that has replaced it. */
  private PicsouProcess upgradeMirror(EtcdCluster from, EtcdCluster to) throws Exception {
    PicsouProcess old = previous("mirror", from.endpoints(), to.endpoints());
    old.awaitThat("it follows", TIMEOUT, () -> old.output().contains("following"));
    PicsouProcess upgraded = current("mirror", from.endpoints(), to.endpoints());
    upgraded.awaitThat("it waits", TIMEOUT, () -> upgraded.output().contains("to take over"));
    client.awaitReplicationTo(to);
    old.stop();
    client.awaitReplicationTo(to);
    assertThat(upgraded.output()).as("nothing is copied again").doesNotContainIgnoringCase("copy");
    return upgraded;
  }

  /**
   * Makes a planned switch, which a mirror of the previous release must respect. Returns the mirror
   * that replaces the given one.
   */
  private PicsouProcess switchTo(EtcdCluster standby, EtcdCluster primary, PicsouProcess mirror)
      throws Exception {
    switchClients(standby, "promote", standby.endpoints(), "--source", primary.endpoints());
    mirror.stop();
    PicsouProcess forgotten =
        previous("mirror", primary.endpoints(), standby.endpoints(), "--replace");
    assertThat(forgotten.awaitEnd(TIMEOUT)).as(forgotten.output()).isOne();
    assertThat(forgotten.output()).contains("was promoted");
    PicsouProcess reversed = current("mirror", standby.endpoints(), primary.endpoints());
    reversed.awaitThat("it follows", TIMEOUT, () -> reversed.output().contains("following"));
    client.awaitReplicationTo(primary);
    return reversed;
  }

  /** Runs a planned switch, and then moves the client to the new primary. */
  private void switchClients(EtcdCluster newPrimary, String... command) {
    assertThat(run(command)).contains(STOP_CLIENTS);
    client.assertPromotedWithAll(newPrimary);
    client.writeTo(newPrimary);
  }

  /** Runs a current command, stops the client if it asks for that, and returns its output. */
  private String run(String... command) {
    StringWriter output =
        new StringWriter() {
          @Override
          public void flush() {
            if (toString().contains(STOP_CLIENTS)) {
              client.stop();
            }
          }
        };
    PrintWriter writer = new PrintWriter(output, true);
    int exitCode = Picsou.commandLine().setOut(writer).setErr(writer).execute(command);
    assertThat(exitCode).as("%s%n%s", List.of(command), output).isZero();
    return output.toString();
  }

  private void installBothReleases() throws Exception {
    previous.installPlugins(directory.resolve(PREVIOUS));
    TestFiles.unpack(TestFiles.sourceArchive(), directory.resolve(CURRENT));
    TestFiles.unpack(TestFiles.sinkArchive(), directory.resolve(CURRENT));
  }

  private String rescueOption() {
    return "--rescue-dir=" + directory;
  }

  private void assertNothingWasOverwritten() {
    assertThat(directory).isDirectoryNotContaining("glob:**/picsou-rescue-*");
  }

  /**
   * Starts a worker with the plugins of a release. While an old worker is in the group, its eager
   * protocol deals out the tasks in turn. The default protocol would give a returning worker whole
   * connectors, so that old and new replicas might never meet.
   */
  private ConnectProcess startWorker(String release, int index, KafkaProcess kafka) {
    Map<String, String> settings =
        Map.of(
            "connect.protocol",
            release.equals(PREVIOUS) ? "eager" : "sessioned",
            "exactly.once.source.support",
            "disabled");
    Path home = directory.resolve(release + "-worker-" + index);
    return ConnectProcess.start(
        home, "both", kafka.bootstrap(), directory.resolve(release), settings);
  }

  private void upgradeWorker(int index, KafkaProcess kafka) {
    workers.get(index).stop();
    workers.set(index, startWorker(CURRENT, index, kafka));
  }

  /** Counts the connectors whose tasks are all running, and use every worker. */
  private int spreadConnectors() throws IOException {
    URI status = URI.create("http://" + workers.get(0).address() + "/connectors?expand=status");
    URLConnection request = status.toURL().openConnection();
    request.setReadTimeout((int) TIMEOUT.toMillis());
    Set<String> all = workers.stream().map(ConnectProcess::address).collect(toSet());
    int count = 0;
    try (InputStream response = request.getInputStream()) {
      for (JsonNode tasks : new ObjectMapper().readTree(response).findValues("tasks")) {
        boolean running = Set.copyOf(tasks.findValuesAsText("state")).equals(Set.of("RUNNING"));
        if (running && Set.copyOf(tasks.findValuesAsText("worker_id")).equals(all)) {
          count++;
        }
      }
    }
    return count;
  }

  /** Writes the pair file with the workers that are running now, and returns its path. */
  private String pairFile(List<String> sides) throws IOException {
    String addresses = workers.stream().map(ConnectProcess::address).collect(joining(","));
    List<String> lines = new ArrayList<>(sides);
    lines.addAll(List.of("a.workers=" + addresses, "b.workers=" + addresses));
    return Files.write(directory.resolve("pair.properties"), lines).toString();
  }

  /** Returns a side's lines of the pair file, but for its workers. */
  private static Stream<String> side(String name, EtcdCluster etcd) {
    int first = LocalPorts.range(WORKERS * MEMBERS);
    String receivers = "localhost:" + first + "-" + (first + WORKERS * MEMBERS - 1);
    return Stream.of(
            "etcd.endpoints=" + etcd.endpoints(),
            "picsou.receiving.places=" + receivers,
            "picsou.listen=" + receivers)
        .map(setting -> name + "." + setting);
  }

  /**
   * Both releases write heartbeats, so only one from after this call shows that they still flow.
   */
  private static void awaitNewHeartbeat(EtcdCluster standby) {
    long now = System.currentTimeMillis();
    await("a new heartbeat")
        .atMost(TIMEOUT)
        .until(
            () -> stored(standby, "picsou/applied/!leases/a/source/time"),
            time -> time.getVersion() > 0 && StoredNumber.decode(time.getValue()) >= now);
  }

  private static KeyValue stored(EtcdCluster cluster, String key) {
    try (EtcdClient etcd = cluster.client(0)) {
      return etcd.get(key);
    }
  }

  private PicsouProcess previous(String... arguments) throws IOException {
    commands.add(previous.start(directory, List.of(arguments)));
    return commands.get(commands.size() - 1);
  }

  private PicsouProcess current(String... arguments) throws IOException {
    commands.add(PicsouProcess.start(directory, List.of(arguments)));
    return commands.get(commands.size() - 1);
  }

  private static void succeeds(PicsouProcess command) throws Exception {
    assertThat(command.awaitEnd(TIMEOUT)).as(command.output()).isZero();
  }
}
