package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.cli.Picsou;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.replica.CorruptingHost;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.bench.workload.Payloads;
import io.picsou.testkit.LocalKafka;
import io.picsou.testkit.LocalKafkaOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Short comparisons with real replica processes. */
@Tag("slow")
@Timeout(600)
@Tag("alone")
class CompareIT {
  /** Warm-ups last up to eight times as long as stated, until compilers are quiet. */
  private static final Timing SHORT = new Timing(0.5, 2, 1);

  /** Longer, because senders must first detect which replicas have crashed. */
  private static final Timing WITH_FAULTS = new Timing(4, 5, 1);

  /** A load that even a busy machine sustains. The tests check what arrives, not how fast. */
  private static final Workload MEMORY = new Workload(100, Source.GENERATOR, 2_000, false);

  /** Without the optimizing compiler, the warm-up ends sooner. */
  private static final List<String> JAVA = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private static final Hosting TOGETHER = new Hosting(false, JAVA);
  private static final Hosting EACH = new Hosting(true, JAVA);

  @TempDir private Path directory;

  private static ClusterOptions pair(int replicas, FaultMode faults, boolean duplex) {
    ThresholdOptions thresholds = new ThresholdOptions(Preset.BYZANTINE, null, null);
    return new ClusterOptions(replicas, replicas, List.of(), thresholds, faults, duplex);
  }

  private Results compare(CompareOptions options, Class<?> main)
      throws IOException, InterruptedException {
    return new Comparison(options, main, "test", line -> {}).run(directory);
  }

  private static void assertFine(Results result) {
    assertThat(result.problems()).isEmpty();
    assertThat(metrics(result, Comparison.CEILING).get(Round.RATE)).isPositive();
    for (String name : ((CompareOptions) result.parameters()).systems()) {
      Map<String, Double> metrics = metrics(result, name);
      for (String metric : List.of(Round.RATE, "CPU s", "peak MB", "verified entries")) {
        assertThat(metrics.get(metric)).as("%s of %s", metric, name).isPositive();
      }
      assertThat(metrics.getOrDefault(Metrics.QUACKS, 0.0) > 0)
          .as("%s has QUACKs", name)
          .isEqualTo(name.equals("PICSOU"));
      assertThat(metrics.get(Metrics.CROSS_BYTES)).as(name).isGreaterThan(100);
    }
  }

  /** One system of each kind; {@code DemoComparisonIT} has all of the paper's protocols. */
  @Test
  void everyKindOfSystemKeepsItsGuarantee() throws Exception {
    List<String> kinds = List.of("PICSOU", "OST", "KAFKA");
    CompareOptions options =
        new CompareOptions(
            kinds, pair(2, FaultMode.CORRECT, false), MEMORY, SHORT, TOGETHER, Map.of());
    Results result = compare(options, Picsou.class);
    assertFine(result);
    assertThat(result.systems())
        .extracting(SystemResult::name)
        .containsExactly("PICSOU", "OST", "KAFKA", Comparison.CEILING);
    assertThat(metrics(result, "KAFKA").get("CPU s of servers")).isPositive();
    assertThat(metrics(result, "KAFKA").get("peak MB of servers")).isGreaterThan(100);
    assertThat(metrics(result, "PICSOU")).doesNotContainKey("CPU s of servers");
    Results read = Results.JSON.readValue(Results.JSON.writeValueAsString(result), Results.class);
    assertThat(read.systems()).isEqualTo(result.systems());
    assertThat(Results.JSON.convertValue(read.parameters(), CompareOptions.class))
        .isEqualTo(options);
  }

  private static Map<String, Double> metrics(Results result, String name) {
    return result.system(name).orElseThrow().rounds().get(0).metrics();
  }

  @Test
  void existingBrokersAreUsedAndCleanedUp() throws Exception {
    Path data = Files.createDirectory(directory.resolve("brokers"));
    LocalKafkaOptions three = LocalKafkaOptions.in(data);
    try (LocalKafka kafka = LocalKafka.start(three);
        Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
      Hosting existing = new Hosting(false, TOGETHER.java(), Limits.NONE, kafka.bootstrap());
      CompareOptions options =
          new CompareOptions(
              List.of("KAFKA"),
              pair(2, FaultMode.ACK_INF, true),
              new Workload(Payloads.kubernetes().bytes(), Source.HISTORY, 2_000, false),
              SHORT,
              existing,
              Map.of("linger.ms", "2", "partitions.per.replica", "3", "stripe.entries", "7"));
      Results result = compare(options, Picsou.class);
      assertThat(result.problems()).isEmpty();
      Map<String, Double> metrics = metrics(result, "KAFKA");
      assertThat(metrics.get("entries/s from A")).isPositive();
      assertThat(metrics.get("entries/s from B")).isPositive();
      assertThat(metrics.get(Metrics.CROSS_BYTES) / metrics.get(Metrics.COPIES))
          .as("compressed bytes per published entry")
          .isBetween(1.0, Payloads.kubernetes().bytes() / 2.0);
      assertThat(metrics).doesNotContainKey("CPU s of servers");
      await().untilAsserted(() -> assertThat(admin.listTopics().names().get()).isEmpty());
    }
  }

  @Test
  void durableDuplexWorksWithAProcessPerReplica() throws Exception {
    Workload durable = new Workload(1_000, Source.FILE, 2_000, true);
    CompareOptions options =
        new CompareOptions(
            List.of("PICSOU"), pair(2, FaultMode.CORRECT, true), durable, SHORT, EACH, Map.of());
    Results result = compare(options, Picsou.class);
    assertFine(result);
    Map<String, Double> metrics = metrics(result, "PICSOU");
    assertThat(metrics)
        .containsKeys("entries/s from A", "entries/s from B", "CPU s of A", "CPU s of B");
    assertThat(metrics.get("latency p50 ms"))
        .isPositive()
        .isLessThanOrEqualTo(metrics.get("latency p99 ms"));
  }

  @Test
  void crashedAndByzantineReplicasDoNotStopDelivery() throws Exception {
    for (FaultMode faults : List.of(FaultMode.CRASHED, FaultMode.ACK_INF)) {
      CompareOptions options =
          new CompareOptions(
              List.of("PICSOU"), pair(4, faults, false), MEMORY, WITH_FAULTS, TOGETHER, Map.of());
      assertFine(compare(options, Picsou.class));
    }
  }

  @Test
  void aReceiverWithCorruptEntriesIsDetected() throws Exception {
    CompareOptions options =
        new CompareOptions(
            List.of("PICSOU"),
            pair(2, FaultMode.CORRECT, false),
            MEMORY,
            SHORT,
            TOGETHER,
            Map.of());
    assertThat(compare(options, CorruptingHost.class).problems())
        .containsExactly(
            "PICSOU in round 1: B1 has other entries than were sent: its digest differs");
  }
}
