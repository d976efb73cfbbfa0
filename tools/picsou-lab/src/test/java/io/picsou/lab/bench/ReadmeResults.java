package io.picsou.lab.bench;

import static io.picsou.lab.bench.rounds.Rounding.twoDigits;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Spread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Writes the README's table of results and its caption from the published results. */
final class ReadmeResults {
  private static final String RATE = "entries/s";

  /** Values within this factor count as a tie, because the rounds vary by as much. */
  private static final double TIE = 1.15;

  private final Path results;
  private final Map<String, String> releases = new TreeMap<>();
  private final StringBuilder rows =
      new StringBuilder("| Measurement | Picsou | Compared with |\n| --- | ---: | --- |\n");

  private ReadmeResults(Path results) {
    this.results = results;
  }

  static String of(Path results) throws IOException {
    ReadmeResults table = new ReadmeResults(results);
    table.limitedNics();
    table.longLine();
    table.workerLoss();
    table.plainKafka();
    table.mirrorMaker();
    table.fileLink();
    table.recovery();
    return "The table has medians of three rounds of release %s, and a clearly better result is in bold. In each row, all servers share one machine with two CPUs.\n\n%s"
        .formatted(commonValue(table.releases), table.rows);
  }

  private static String commonValue(Map<String, String> valuesByResult) {
    Set<String> values = Set.copyOf(valuesByResult.values());
    assertThat(values).as("the distinct values of %s", valuesByResult).hasSize(1);
    return values.iterator().next();
  }

  private void limitedNics() throws IOException {
    DoubleSummaryStatistics leads = new DoubleSummaryStatistics();
    for (String fault : List.of("crash", "ack-inf", "ack-zero", "ack-delay")) {
      read("claim-" + fault);
      leads.accept(ClaimResult.read(results, fault).ratio("PICSOU", "ATA"));
    }
    read("claim-cpu");
    double cpuLead = ClaimResult.read(results, "cpu").ratio("PICSOU", "ATA");
    Results result = rounds("claim-no-fault");
    row(
        "[Throughput if NICs are the limit](%s#the-papers-claims), with four replicas on each side, 40 Mbit/s each and entries of 10 kB",
        rate(result, "PICSOU"),
        rate(result, "ATA"),
        RATE,
        "if every replica sends to every other (all-to-all). With a crashed or Byzantine replica, Picsou is %s to %s times as fast, but only %s times if CPUs are then the limit."
            .formatted(twoDigits(leads.getMin()), twoDigits(leads.getMax()), twoDigits(cpuLead)));
  }

  private void longLine() throws IOException {
    Results result = rounds("long-line-cubic");
    double slowest = spread(result, "MIRRORMAKER", RATE).min();
    double fastest = spread(result, "MIRRORMAKER", RATE).max();
    double picsou = rate(result, "PICSOU");
    // The rate of one connection varies widely, so only a result outside its range is clearly
    // better or worse.
    row(
        "[Throughput with packet loss](%s#a-long-distance-network-with-packet-loss) of 0.1%%, a round-trip time of 60 ms, and Linux's default congestion control",
        value(picsou, RATE, picsou > fastest),
        value(rate(result, "MIRRORMAKER"), RATE, slowest > picsou),
        "with MirrorMaker 2, which needs a single TCP connection to keep the order. Its rounds vary from %s to %s."
            .formatted(twoDigits(slowest), twoDigits(fastest)));
  }

  private void workerLoss() throws IOException {
    Results result = rounds("worker-loss-no-delay");
    row(
        "[Pause of etcd replication](%s#the-loss-of-a-worker) when one of the standby's three workers is killed",
        spread(result, "PICSOU", "pause s").median(),
        spread(result, "MIRRORMAKER", "pause s").median(),
        "s",
        "with MirrorMaker 2, if Connect is set to reassign tasks at once");
  }

  private void plainKafka() throws IOException {
    Results small = rounds("kafka-200b");
    Results large = rounds("kafka-10kb");
    String vote = "with plain Kafka. If its senders vote, Picsou reaches %s.";
    row(
        "[Throughput without Connect workers](%s#as-separate-processes) on loopback, with lines of 200 B",
        rate(small, "Picsou"),
        rate(small, "Kafka"),
        RATE,
        vote.formatted(twoDigits(rate(small, "Picsou with a vote"))));
    row(
        "The same with lines of 10 kB",
        rate(large, "Picsou"),
        rate(large, "Kafka"),
        RATE,
        vote.formatted(twoDigits(rate(large, "Picsou with a vote"))));
  }

  private void mirrorMaker() throws IOException {
    Results result = rounds("mirrormaker");
    row(
        "[Throughput through Connect](%s#mirrormaker-2) on loopback, with one replica, packed topics and entries of 1 kB",
        rate(result, "PACKED"),
        rate(result, "MIRRORMAKER_PACKED"),
        RATE,
        "with MirrorMaker 2 on the same records. With plain records, it reaches %s, and Picsou %s."
            .formatted(twoDigits(rate(result, "MIRRORMAKER")), twoDigits(rate(result, "PICSOU"))));
  }

  private void fileLink() throws IOException {
    RawResult result = read("file-link");
    String steady = "steady, CPU.*\n(?:.*\n)*?  %s +median";
    row(
        "[CPU time per line](%s#a-file-link) of the quick start's three replicas, at 2,000 lines/s",
        result.numberAfter(steady.formatted("PICSOU")),
        result.numberAfter(steady.formatted("MIRRORMAKER_TUNED")),
        "µs",
        "with MirrorMaker 2 and the same batching and compression, which copies only one replica");
  }

  private void recovery() throws IOException {
    RawResult result = read("recovery");
    row(
        "[Recovery time](%s#a-large-standby) after the loss of an etcd cluster with 100,000 keys, of which 20,000 have leases",
        result.medianAfter("round .* disaster failover:"),
        result.medianAfter("round .* restore from a backup:"),
        "s",
        "to restore a local backup, which lacks all later writes");
  }

  private RawResult read(String name) throws IOException {
    RawResult result = RawResult.read(results, name);
    releases.put(name, result.release());
    return result;
  }

  private Results rounds(String name) throws IOException {
    read(name);
    Results rounds = RawResult.rounds(results, name);
    assertThat(rounds.problems()).as(name).isEmpty();
    return rounds;
  }

  private static Spread spread(Results rounds, String system, String metric) {
    return rounds
        .system(system)
        .flatMap(measured -> measured.spread(metric))
        .orElseThrow(() -> new AssertionError(system + " lacks " + metric + " in some round"));
  }

  private static double rate(Results rounds, String system) {
    return spread(rounds, system, RATE).median();
  }

  /** A higher rate is better, and a lower value of any other unit. */
  private void row(String measurement, double picsou, double other, String unit, String rival) {
    double lead = unit.equals(RATE) ? picsou / other : other / picsou;
    row(measurement, value(picsou, unit, lead > TIE), value(other, unit, 1 / lead > TIE), rival);
  }

  private void row(String measurement, String picsou, String other, String rival) {
    rows.append(
        "| %s | %s | %s %s |\n"
            .formatted(measurement.formatted("docs/benchmarks.md"), picsou, other, rival));
  }

  private static String value(double number, String unit, boolean isBetter) {
    String text = twoDigits(number) + " " + unit;
    return isBetter ? "**" + text + "**" : text;
  }
}
