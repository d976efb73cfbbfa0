package io.picsou.lab.bench.net;

import static io.picsou.testkit.LocalKafkaOptions.LIBS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.lab.bench.rounds.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the benchmark commands on real shaped networks, in a child process as root or with sudo. */
@Tag("slow")
@Tag("alone")
class ShapedNetworkIT {
  private static final Duration LIMIT = Duration.ofSeconds(300);
  private static final Path NAMESPACES = Path.of("/run/netns");

  /** The share of an Ethernet frame that is TCP payload. */
  private static final double PAYLOAD_SHARE = 1448 / 1514.0;

  private static double controlMbit;

  @TempDir private Path directory;

  @BeforeAll
  static void needsRoot() throws Exception {
    assertThat(asRoot("true").start().waitFor())
        .as("networks are shaped as root: run the tests as root, or let sudo ask for no password")
        .isZero();
  }

  /** Without its own limit, a pair would carry 20 Mbit/s, and two pairs of one NIC 28. */
  @Test
  void hasEveryLimitThatWasAskedFor() throws Exception {
    JsonNode measured =
        measure("--hosts=2", "--nic-mbit=20", "--pair-mbit=14", "--rtt-ms=40").get("measured");
    assertThat(measured.at("/nicMbit/count").asInt()).isEqualTo(4);
    assertLimited(measured.get("nicMbit"), 20);
    assertLimited(measured.get("pairMbit"), 14);
    assertLimited(measured.at("/sharedNicMbit/total").asDouble(), 20);
    assertThat(measured.at("/acrossRttMillis").asDouble()).as("once").isBetween(40.0, 80.0);
    assertThat(measured.at("/localRttMillis").asDouble()).isLessThan(40.0);
  }

  @Test
  void limitsPairsAlone() throws Exception {
    JsonNode measured = measure("--hosts=2", "--pair-mbit=10").get("measured");
    assertLimited(measured.get("pairMbit"), 10);
    assertLimited(measured.at("/sharedNicMbit/total").asDouble(), 2 * 10);
    assertThat(measured.has("nicMbit")).isFalse();
  }

  @Test
  void allHostsShareOneLine() throws Exception {
    JsonNode measured = measure("--hosts=2", "--line-mbit=20").get("measured");
    assertLimited(measured.at("/sharedNicMbit/total").asDouble(), 20);
  }

  /** No queue overflows without a limit, so TCP retransmits only what the line has lost. */
  @Test
  void packetLossSlowsCubicFarMoreThanBbr() throws Exception {
    String lossy = "--hosts=1 --rtt-ms=10 --loss-percent=2";
    JsonNode cubic = measure(lossy).get("measured");
    JsonNode bbr = measure(lossy, "--line-mbit=100", "--congestion-control=bbr").get("measured");

    assertThat(cubic.get("retransmittedPercent").asDouble()).isBetween(1.0, 4.0);
    assertThat(bbr.at("/pairMbit/median").asDouble())
        .isGreaterThan(2 * cubic.at("/pairMbit/median").asDouble());
  }

  @Test
  void namesACongestionControlThatTheKernelLacks() throws Exception {
    Process process = start("net --hosts=1 --congestion-control=absent");

    assertThat(process.waitFor(LIMIT.toSeconds(), SECONDS)).isTrue();
    assertThat(process.exitValue()).isOne();
    assertThat(directory.resolve("err")).content().contains("this kernel has no absent", "reno");
    assertThat(namespacesOf(process.pid())).isEmpty();
  }

  private void assertLimited(JsonNode spread, double limitMbit) throws Exception {
    assertLimited(spread.get("min").asDouble(), limitMbit);
    assertLimited(spread.get("max").asDouble(), limitMbit);
  }

  /**
   * Asserts that the shaper, and not the machine, has determined a rate. The limits in these tests
   * are low, so that a token bucket lasts longer than a busy machine delays a process. The
   * tolerance is for the segments and retransmissions at the ends of a measurement of two seconds.
   */
  private void assertLimited(double mbit, double limitMbit) throws Exception {
    assertThat(unshapedMbit() / limitMbit).as("the control over the limit").isGreaterThan(2);
    assertThat(mbit / (limitMbit * PAYLOAD_SHARE))
        .as("%.1f of %.1f Mbit/s, with %.0f Mbit/s unshaped", mbit, limitMbit, unshapedMbit())
        .isBetween(0.8, 1.15);
  }

  /** Returns the rate of the slower of two pairs of hosts without limits, which is the control. */
  private double unshapedMbit() throws Exception {
    if (controlMbit == 0) {
      controlMbit = measure("--hosts=2").at("/measured/pairMbit/min").asDouble();
    }
    return controlMbit;
  }

  @Test
  void replicasAndBrokersRunOnIt() throws Exception {
    Results result =
        results(
            "compare --strategies=PICSOU,KAFKA --replicas=2 --bytes=10000 --nic-mbit=20"
                + " --pair-mbit=14 --rtt-ms=10 --load=50 --warmup=1 --seconds=3 --rounds=1"
                + " --java=-XX:+UseSerialGC --java=-XX:TieredStopAtLevel=1");
    Matcher network =
        Pattern.compile("NIC 20 \\(([0-9.]+)\\).* round trip 10 \\(([0-9.]+)\\)")
            .matcher(String.join("\n", result.notes()));
    assertThat(network.find()).as("the network in %s", result.notes()).isTrue();
    assertLimited(Double.parseDouble(network.group(1)), 20);
    assertThat(Double.parseDouble(network.group(2))).isGreaterThanOrEqualTo(10);
    assertThat(metric(result, "RAW", "MB/s"))
        .as("one pair of hosts, whose receiver counts only whole messages")
        .isBetween(0.5 * 14 / 8, 1.2 * 14 / 8);
    for (String system : List.of("PICSOU", "KAFKA")) {
      assertThat(metric(result, system, "entries/s")).isPositive();
      assertThat(metric(result, system, "latency p50 ms")).as("half a round trip").isGreaterThan(5);
      assertThat(metric(result, system, "wire B/entry from A to B")).isPositive();
      assertThat(metric(result, system, "wire B/entry from B to A")).isPositive();
      assertThat(metric(result, system, "lag ms")).isNotNegative();
      assertThat(metric(result, system, "CPU s of A")).isPositive();
    }
    assertThat(metric(result, "KAFKA", "CPU s of servers")).isPositive();
  }

  /**
   * The load is eight times what LL's one link carries, so LL falls behind and delivers its backlog
   * without the limits. The exit code says that both clusters have the same keys in the end.
   */
  @Test
  void etcdIsReplicatedAcrossIt() throws Exception {
    Results result =
        results(
            "compare --source=etcd --strategies=LL --replicas=2 --bytes=20000 --pair-mbit=1"
                + " --rtt-ms=20 --load=50 --warmup=0 --seconds=8 --rounds=1");

    assertThat(metric(result, "LL", "verified entries")).isGreaterThan(300);
    assertThat(metric(result, "LL", "entries/s")).as("6 fit").isBetween(0.01, 12.0);
    assertThat(metric(result, "LL", "lag ms")).isPositive();
    assertThat(metric(result, "LL", "machine CPU %")).isBetween(0.0, 100.0);
  }

  @Test
  void etcdIsReconciledAcrossIt() throws Exception {
    Results result =
        results(
            "compare --source=etcd --duplex --strategies=PICSOU --replicas=1 --bytes=500"
                + " --pair-mbit=4 --rtt-ms=20 --load=50 --warmup=0 --seconds=3 --rounds=1");

    assertThat(metric(result, "PICSOU", "entries/s from A")).isPositive();
    assertThat(metric(result, "PICSOU", "entries/s from B")).isPositive();
  }

  @Test
  void connectWorkersReplicateAcrossIt() throws Exception {
    Results result =
        results(
            "connect --systems=PICSOU,MIRRORMAKER --workers=2 --pair-mbit=4 --rtt-ms=100"
                + " --bytes=1000 --load=50 --entries=150 --warm-up=0 --rounds=1");

    for (String system : List.of("PICSOU", "MIRRORMAKER")) {
      assertThat(metric(result, system, "latency p50 ms"))
          .as("half a round trip with %s", system)
          .isGreaterThanOrEqualTo(50);
    }
  }

  /** Single entries compress only twofold, so a tenth proves that whole batches cross. */
  @Test
  void mirrorMakerFetchesTheCompressedBatchesOfABacklog() throws Exception {
    Results result =
        results(
            "connect --source=history --systems=PICSOU,MIRRORMAKER,MIRRORMAKER_UNORDERED"
                + " --workers=2 --line-mbit=8 --rtt-ms=20 --entries=4000 --warm-up=0 --rounds=1");

    assertThat(result.systems()).hasSize(3);
    for (String system : List.of("MIRRORMAKER", "MIRRORMAKER_UNORDERED")) {
      assertThat(metric(result, system, "wire B/entry from A to B"))
          .as(system)
          .isBetween(1_795 / 30.0, 1_795 / 10.0);
    }
  }

  @Test
  void theControlNamespaceIsGoneWhenInterrupted() throws Exception {
    Process process = start("compare --source=etcd --strategies=LL --replicas=1 --rtt-ms=20");
    long outer = awaitNetwork(process, 1).pid();
    long inner = awaitNetwork(process, 3).pid();
    signal("TERM", outer);
    assertThat(process.waitFor(LIMIT.toSeconds(), SECONDS)).isTrue();
    assertThat(namespacesOf(outer)).isEmpty();
    assertThat(namespacesOf(inner)).isEmpty();
  }

  @Test
  void isGoneWhenInterrupted() throws Exception {
    Process process = start("net --hosts=2 --nic-mbit=100 --rtt-ms=20");
    NamespaceName one = awaitNetwork(process, 5);
    signal("INT", one.pid());
    assertThat(process.waitFor(LIMIT.toSeconds(), SECONDS)).isTrue();
    assertThat(namespacesOf(one.pid())).isEmpty();
  }

  @Test
  void whatAKilledProcessLeftIsRemovedByTheNext() throws Exception {
    NamespaceName alive = NamespaceName.ofThisProcess(1_000, "alive");
    List<String> others = List.of(alive.toString(), "foreign-" + alive);
    try {
      for (String name : others) {
        run("ip", "netns", "add", name);
      }
      Process process = start("net --hosts=2 --nic-mbit=100 --rtt-ms=20");
      NamespaceName one = awaitNetwork(process, 5);
      signal("KILL", one.pid());
      process.waitFor();
      assertThat(namespacesOf(one.pid())).hasSize(5);
      measure("--hosts=1", "--nic-mbit=100");
      assertThat(namespacesOf(one.pid())).isEmpty();
      assertThat(namespaces()).containsAll(others);
    } finally {
      for (String name : others) {
        run("ip", "netns", "delete", name);
      }
    }
  }

  private JsonNode measure(String... options) throws Exception {
    return new ObjectMapper().readTree(output("net --json " + String.join(" ", options)));
  }

  private Results results(String command) throws Exception {
    Results results = Results.JSON.readValue(output(command + " --json"), Results.class);
    assertThat(results.problems()).isEmpty();
    return results;
  }

  private static Double metric(Results results, String system, String name) {
    return results.system(system).orElseThrow().rounds().get(0).metrics().get(name);
  }

  private String output(String command) throws Exception {
    Process process = start(command);
    assertThat(process.waitFor(LIMIT.toSeconds(), SECONDS)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(directory.resolve("err"))).isZero();
    long pid = process.pid();
    assertThat(namespacesOf(pid)).isEmpty();
    return Files.readString(directory.resolve("out"));
  }

  private Process start(String subcommand) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-D%s=%s".formatted(LIBS, System.getProperty(LIBS)));
    command.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(Picsou.class.getName(), "bench"));
    command.addAll(List.of(subcommand.split(" ")));

    return asRoot(command.toArray(String[]::new))
        .redirectOutput(directory.resolve("out").toFile())
        .redirectError(directory.resolve("err").toFile())
        .start();
  }

  /** Waits until the process, or a descendant of it, owns this many namespaces. */
  private static NamespaceName awaitNetwork(Process process, int size) {
    return await()
        .atMost(LIMIT)
        .until(
            () ->
                LongStream.concat(
                        LongStream.of(process.pid()),
                        process.descendants().mapToLong(ProcessHandle::pid))
                    .mapToObj(ShapedNetworkIT::namespacesOf)
                    .filter(found -> found.size() == size)
                    .map(found -> found.get(0))
                    .findAny()
                    .orElse(null),
            found -> found != null);
  }

  private static List<NamespaceName> namespacesOf(long pid) {
    return namespaces().stream()
        .flatMap(name -> NamespaceName.parse(name).stream())
        .filter(name -> name.pid() == pid)
        .toList();
  }

  private static List<String> namespaces() {
    try (Stream<Path> files = Files.list(NAMESPACES)) {
      return files.map(file -> file.getFileName().toString()).toList();
    } catch (IOException e) {
      return List.of(); // The directory does not exist before the first namespace is created.
    }
  }

  private static void signal(String signal, long pid) throws Exception {
    run("kill", "-" + signal, Long.toString(pid));
  }

  private static void run(String... command) throws Exception {
    assertThat(asRoot(command).start().waitFor()).as(String.join(" ", command)).isZero();
  }

  private static ProcessBuilder asRoot(String... command) throws IOException {
    List<String> words = new ArrayList<>(List.of(command));
    if (!Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))) {
      words.addAll(0, List.of("sudo", "-n"));
    }
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
    return builder;
  }
}
