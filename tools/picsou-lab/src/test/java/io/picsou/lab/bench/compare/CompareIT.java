package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.compare.CompareResult.SystemResult;
import io.picsou.lab.bench.replica.CorruptingHost;
import io.picsou.lab.bench.replica.FaultMode;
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

  private CompareResult compare(CompareOptions options, Class<?> main)
      throws IOException, InterruptedException {
    return new Comparison(options, main, "test", directory, (what, done) -> {}).run();
  }

  private static final List<String> WITHOUT_QUACKS = List.of("OST", "KAFKA");

  private static void assertFine(CompareResult result) {
    assertThat(result.problems()).isEmpty();
    assertThat(result.ceiling().summary().entriesPerSecond().median()).isPositive();
    for (SystemResult system : result.systems()) {
      assertThat(system.summary().entriesPerSecond().min()).as(system.name()).isPositive();
      if (WITHOUT_QUACKS.contains(system.name())) {
        assertThat(system.summary().quacksPerSecond()).as(system.name()).isZero();
      } else {
        assertThat(system.summary().quacksPerSecond()).as(system.name()).isPositive();
      }
      assertThat(system.summary().wire().crossBytes()).as(system.name()).isGreaterThan(100);
      assertThat(system.summary().cpuSeconds()).as(system.name()).isPositive();
      assertThat(system.summary().peakMegabytes()).as(system.name()).isPositive();
      assertThat(system.rounds().get(0).verdict().entries()).as(system.name()).isPositive();
    }
  }

  /** One system of each kind; {@code DemoComparisonIT} has all. */
  @Test
  void everyKindOfSystemKeepsItsGuarantee() throws Exception {
    List<String> kinds = List.of("PICSOU", "OST", "KAFKA");
    CompareOptions options =
        new CompareOptions(
            kinds, pair(2, FaultMode.CORRECT, false), MEMORY, SHORT, TOGETHER, Map.of());
    CompareResult result = compare(options, Picsou.class);
    assertFine(result);
    assertThat(result.systems()).extracting(SystemResult::name).isEqualTo(kinds);
    assertThat(round(result, "KAFKA").cpuSeconds()).containsOnlyKeys("all", "servers");
    assertThat(round(result, "KAFKA").cpuSeconds().get("servers")).isPositive();
    assertThat(round(result, "KAFKA").peakMegabytes().get("servers")).isGreaterThan(100);
    assertThat(round(result, "PICSOU").cpuSeconds()).containsOnlyKeys("all");
    assertCanBeReadAgain(result);
  }

  private static void assertCanBeReadAgain(CompareResult result) throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    String json = mapper.writeValueAsString(result);
    assertThat(mapper.readValue(json, CompareResult.class)).isEqualTo(result);
  }

  private static RoundResult round(CompareResult result, String name) {
    return result.systems().stream()
        .filter(system -> system.name().equals(name))
        .map(system -> system.rounds().get(0))
        .findFirst()
        .orElseThrow();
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
      CompareResult result = compare(options, Picsou.class);
      assertThat(result.problems()).isEmpty();
      RoundResult round = round(result, "KAFKA");
      assertThat(round.perLink()).hasSize(2).allMatch(rate -> rate > 0);
      assertThat(round.wire().crossBytes() / round.wire().copies())
          .as("compressed bytes per published entry")
          .isBetween(1.0, Payloads.kubernetes().bytes() / 2.0);
      assertThat(round.cpuSeconds()).containsOnlyKeys("all");
      await().untilAsserted(() -> assertThat(admin.listTopics().names().get()).isEmpty());
    }
  }

  @Test
  void durableDuplexWorksWithAProcessPerReplica() throws Exception {
    Workload durable = new Workload(1_000, Source.FILE, 2_000, true);
    CompareOptions options =
        new CompareOptions(
            List.of("PICSOU"), pair(2, FaultMode.CORRECT, true), durable, SHORT, EACH, Map.of());
    CompareResult result = compare(options, Picsou.class);
    assertFine(result);
    RoundResult round = result.systems().get(0).rounds().get(0);
    assertThat(round.perLink()).hasSize(2);
    assertThat(round.cpuSeconds()).containsOnlyKeys("A", "B");
    assertThat(round.latency().count()).isBetween(3_000L, 6_000L);
    assertThat(round.latency().p50()).isPositive().isLessThanOrEqualTo(round.latency().p99());
  }

  @Test
  void crashedAndByzantineReplicasDoNotStopDelivery() throws Exception {
    for (FaultMode faults : List.of(FaultMode.CRASHED, FaultMode.ACK_INF)) {
      CompareOptions options =
          new CompareOptions(
              List.of("PICSOU"), pair(4, faults, false), MEMORY, WITH_FAULTS, TOGETHER, Map.of());
      Path own = Files.createDirectory(directory.resolve(faults.name()));
      assertFine(new Comparison(options, Picsou.class, "test", own, (what, done) -> {}).run());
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
