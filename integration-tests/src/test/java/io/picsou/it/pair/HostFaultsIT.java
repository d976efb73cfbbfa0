package io.picsou.it.pair;

import static io.picsou.it.pair.ThreeHosts.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.cli.Picsou;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.it.pair.ThreeHosts.Fault;
import io.picsou.it.pair.ThreeHosts.Server;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills, freezes and restarts the servers of {@link ThreeHosts} while a client writes, and fails
 * over while a host is down. The other side has one server of each kind. {@code -Dpicsou.seed}
 * chooses the faults, and which side begins as the primary. Pauses are printed, but not asserted.
 */
@Tag("slow")
@Tag("seeded")
class HostFaultsIT {
  private static final Path WORK = TestFiles.workDirectory(HostFaultsIT.class);
  private static final long SEED = Long.getLong("picsou.seed", 1);
  private static final int PORTS = 10;
  private static final Set<Server> HOST = EnumSet.allOf(Server.class);
  private static final Set<Server> WORKER = EnumSet.of(Server.WORKER);

  /**
   * After this pause, the copy has stalled. That fails the test, unless the status predicted it.
   */
  private static final Duration OPERATOR_DELAY = Duration.ofSeconds(40);

  /** The first numbers of {@link Random} are alike for small seeds. */
  private final Random random = new Random(new SplittableRandom(SEED).nextLong());

  private final SteadyClient client = new SteadyClient();
  private Path pair;
  private ThreeHosts site;
  private EtcdCluster remote;
  private boolean siteIsPrimary = random.nextBoolean();
  private boolean exactlyOnce;

  /** A host that the current fault spares. */
  private int healthy;

  /** Whether the status said before the current fault that it would stop the copy. */
  private boolean isStallPredicted;

  private interface Scenario {
    void run() throws Exception;
  }

  /** The site has both roles in turn, so that tasks of all four connectors become zombies. */
  @Test
  void theOldestKafkaWithoutExactlyOnceSupport() throws Exception {
    run(
        "at-least-once",
        KafkaJvm.USUAL,
        Map.of(),
        () -> {
          wakeTasksBesideTheirSuccessors();
          failOver(Fault.FREEZE);
          wakeTasksBesideTheirSuccessors();
          injectRandomFaults();
          failOver(Fault.FREEZE);
        });
  }

  /** Kafka 3.7.0 gives brokers 1 ms to replicate the fencing of a task, which fails under load. */
  @Test
  void theNewestKafkaWithExactlyOnceSupport() throws Exception {
    exactlyOnce = true;
    run(
        "exactly-once",
        new KafkaJvm(TestFiles.newestKafkaLibs(), List.of()),
        Map.of("exactly.once.source.support", "enabled", "scheduled.rebalance.max.delay.ms", "0"),
        () -> {
          injectRandomFaults();
          failOver(random.nextBoolean() ? Fault.KILL : Fault.FREEZE);
        });
  }

  /** The longer session keeps the frozen worker the leader until the command sends a change. */
  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void aLeaderThatWakesUpDoesNotStopTheLink(String kafka) throws Exception {
    run(
        "frozen-leader-" + kafka,
        kafka.equals("oldest")
            ? KafkaJvm.USUAL
            : new KafkaJvm(TestFiles.newestKafkaLibs(), List.of()),
        Map.of("session.timeout.ms", "30000"),
        () -> {
          int leader = site.leader();
          fail(leader, WORKER, Fault.FREEZE);
          restartTasks();
          site.recover(leader, WORKER, Fault.FREEZE);
          await("no connector is stopped")
              .during(Duration.ofSeconds(10))
              .atMost(OPERATOR_DELAY)
              .until(
                  () -> site.connectors(healthy),
                  found -> found.stream().noneMatch(RegisteredConnector::isStopped));
          client.awaitReplicationTo(standby());
        });
  }

  private void run(String name, KafkaJvm jvm, Map<String, String> settings, Scenario scenario)
      throws Exception {
    say("Seed %s, %s workers".formatted(SEED, name));
    Path directory = WORK.resolve(name);
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> remoteSettings =
        new HashMap<>(
            Map.of(
                "exactly.once.source.support",
                "disabled",
                "offset.flush.interval.ms",
                "60000",
                "session.timeout.ms",
                "35000"));
    remoteSettings.putAll(settings);
    try (ThreeHosts hosts = new ThreeHosts(directory.resolve("site"), jvm, plugins, settings);
        EtcdCluster etcd = EtcdCluster.start(directory.resolve("etcd"), 1);
        KafkaProcess kafka = KafkaProcess.start(directory);
        ConnectProcess worker =
            ConnectProcess.start(directory, "remote", kafka.bootstrap(), plugins, remoteSettings);
        client) {
      site = hosts;
      remote = etcd;
      site.start();
      List<String> lines = new ArrayList<>();
      lines.add("etcd.include.prefixes=" + SteadyClient.PREFIX);
      lines.add("site.command.kafka.bootstrap.servers=" + site.brokers.bootstrap());
      lines.addAll(side("site", site.etcd, String.join(",", site.workers.urls())));
      lines.addAll(side("remote", remote, worker.address()));
      pair = Files.write(directory.resolve("pair.properties"), lines);
      client.writeTo(primary());
      start();

      scenario.run();
      client.assertEachKeyWasWrittenOnce(standby());
      client.assertHasAll(primary());
    }
  }

  private static List<String> side(String name, EtcdCluster etcd, String workers) {
    int first = LocalPorts.range(PORTS);
    String ports = "127.0.0.1:" + first + "-" + (first + PORTS - 1);
    return Stream.of(
            "etcd.endpoints=" + etcd.endpoints(),
            "workers=" + workers,
            "picsou.receiving.places=" + ports,
            "picsou.listen=" + ports)
        .map(setting -> name + "." + setting)
        .toList();
  }

  /** Each kind of server has a fault, and each kind of fault occurs. */
  private void injectRandomFaults() throws Exception {
    List<Server> servers = new ArrayList<>(HOST);
    Collections.shuffle(servers, random);
    for (Fault fault : Fault.values()) {
      Set<Server> which =
          EnumSet.of(servers.remove(0), List.of(Server.values()).get(random.nextInt(HOST.size())));
      int host = random.nextInt(HOSTS);
      fail(host, which, fault);
      awaitCopy("the fault");
      // Some faults end before the others have noticed them, and some after that.
      Thread.sleep(random.nextInt(12_000));
      site.recover(host, which, fault);
      awaitCopy("the recovery");
      // A worker that has returned may have no tasks yet, which the next status could not detect.
      if (which.contains(Server.WORKER)) {
        restartTasks();
      }
    }
  }

  private void wakeTasksBesideTheirSuccessors() throws Exception {
    List<String> left =
        new ArrayList<>(site.connectors(healthy).stream().map(RegisteredConnector::name).toList());
    assertThat(left).hasSize(2);
    while (!left.isEmpty()) {
      int host = busiestHostOf(left.get(0));
      left.removeAll(runningAt(host, site.connectors(healthy)));
      fail(host, WORKER, Fault.FREEZE);
      start();
      assertThat(runningAt(host, site.connectors(healthy)))
          .as("tasks without successors")
          .isEmpty();
      awaitCopy("the move of the tasks");
      site.recover(host, WORKER, Fault.FREEZE);
      awaitCopy("the return of the zombies");
    }
    // The tasks now resume at offsets that the zombies may have committed, or among their records.
    restartTasks();
    client.assertEachKeyWasWrittenOnce(standby());
    client.writeTo(primary());
  }

  /**
   * Promotes the standby while a host is down. The site is promoted with {@code --lost}, so that
   * its drain has to find every write.
   */
  private void failOver(Fault fault) throws Exception {
    int host =
        busiestHostOf(siteIsPrimary ? "site-to-remote-etcd-source" : "remote-to-site-etcd-sink");
    fail(host, HOST, fault);
    awaitCopy("the loss of the host");
    client.stop();
    if (siteIsPrimary) {
      connect("failover", "remote", "--rescue-dir=" + WORK);
    } else {
      assertThat(connect("failover", "site", "--lost", "--rescue-dir=" + WORK))
          .contains("site has applied everything");
    }
    siteIsPrimary = !siteIsPrimary;
    client.assertHasAll(primary());
    Map<String, Long> promoted = revisionsAtPrimary();

    client.writeTo(primary());
    site.recover(host, HOST, fault);
    awaitCopy("the return of the host");
    assertThat(revisionsAtPrimary())
        .as("the keys after the host has returned")
        .containsAllEntriesOf(promoted);
  }

  private Map<String, Long> revisionsAtPrimary() {
    Map<String, Long> revisions = new HashMap<>();
    try (EtcdClient etcd = client.clientOf(primary())) {
      etcd.read(stored -> revisions.put(stored.getKey().toStringUtf8(), stored.getModRevision()));
    }
    revisions.keySet().removeIf(key -> !key.startsWith(SteadyClient.PREFIX));
    return revisions;
  }

  /** Of the hosts with a task of a connector, returns the one with the most connectors. */
  private int busiestHostOf(String name) {
    List<RegisteredConnector> all =
        await("all tasks run")
            .until(
                () -> site.connectors(healthy),
                found -> found.stream().allMatch(RegisteredConnector::runsAllTasks));
    return IntStream.range(0, HOSTS)
        .boxed()
        .filter(host -> runningAt(host, all).contains(name))
        .max(Comparator.comparingInt(host -> runningAt(host, all).size()))
        .orElseThrow();
  }

  private List<String> runningAt(int host, List<RegisteredConnector> connectors) {
    String worker = site.workerId(host);
    return connectors.stream()
        .filter(each -> each.tasks().stream().anyMatch(task -> task.worker().equals(worker)))
        .map(RegisteredConnector::name)
        .toList();
  }

  private void fail(int host, Set<Server> which, Fault fault) throws Exception {
    isStallPredicted =
        which.contains(Server.WORKER)
            && execute("status")
                .output()
                .lines()
                .anyMatch(line ->
                    line.contains("worker " + site.workerId(host) + " ")
                        && line.contains("Its loss stops the copy"));
    healthy = (host + 1) % HOSTS;
    client.useMember(healthy);
    say(
        "%s %s of host %s, with tasks of %s"
            .formatted(fault, which, host, runningAt(host, site.connectors(healthy))));
    site.fail(host, which, fault);
  }

  private void awaitCopy(String event) throws Exception {
    long start = System.nanoTime();
    try {
      client.awaitReplicationTo(standby(), OPERATOR_DELAY);
    } catch (ConditionTimeoutException e) {
      assertThat(isStallPredicted)
          .as(
              "seed %d: the status predicted the stall after %s%n%s",
              SEED, event, execute("status").output())
          .isTrue();
      say("The copy stands still as predicted, so the operator restarts the tasks");
      restartTasks();
    }
    isStallPredicted = false;
    say(
        "Pause after %s: %s ms"
            .formatted(event, Duration.ofNanos(System.nanoTime() - start).toMillis()));
    assertNoTaskHasFailed();
  }

  /** Connect itself may fail a source task, for example if a transaction times out. */
  private void assertNoTaskHasFailed() throws Exception {
    for (RegisteredConnector connector : site.connectors(healthy)) {
      connector.failures().forEach(HostFaultsIT::say);
      if (!exactlyOnce || connector.name().endsWith("-sink")) {
        assertThat(connector.failures()).isEmpty();
      }
    }
  }

  private void restartTasks() throws Exception {
    assertNoTaskHasFailed();
    connect("stop");
    assertThat(start()).as("the link resumes without a new copy").doesNotContain("registered");
    client.awaitReplicationTo(standby());
  }

  private EtcdCluster primary() {
    return siteIsPrimary ? site.etcd : remote;
  }

  private EtcdCluster standby() {
    return siteIsPrimary ? remote : site.etcd;
  }

  private String start() {
    return siteIsPrimary ? connect("start", "site", "remote") : connect("start", "remote", "site");
  }

  /** Runs {@code picsou connect}, which must succeed. */
  private String connect(String command, String... arguments) {
    Run run = execute(command, arguments);
    assertThat(run.exitCode()).as("seed %d: %s%n%s", SEED, command, run.output()).isZero();
    return run.output();
  }

  private record Run(int exitCode, String output) {}

  /** Runs {@code picsou connect}, and prints its output with the time. */
  private Run execute(String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of("connect", command, pair.toString()));
    all.addAll(List.of(arguments));
    say("picsou connect " + command);
    StringWriter output =
        new StringWriter() {
          private int printed;

          @Override
          public void flush() {
            getBuffer().substring(printed).lines().forEach(line -> say("  " + line));
            printed = getBuffer().length();
          }
        };
    PrintWriter writer = new PrintWriter(output, true);
    int exitCode =
        Picsou.commandLine().setOut(writer).setErr(writer).execute(all.toArray(String[]::new));
    return new Run(exitCode, output.toString());
  }

  private static void say(String line) {
    System.out.printf("%tT %s%n", LocalTime.now(ZoneId.systemDefault()), line);
  }
}
