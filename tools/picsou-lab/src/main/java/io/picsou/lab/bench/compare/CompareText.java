package io.picsou.lab.bench.compare;

import io.picsou.cli.status.Table;
import io.picsou.core.cluster.Thresholds;
import io.picsou.lab.bench.compare.CompareResult.Summary;
import io.picsou.lab.bench.compare.CompareResult.SystemResult;
import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.lab.bench.net.WireBytes;
import io.picsou.lab.bench.rounds.Rounding;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the result of a comparison as tables for the terminal. */
public final class CompareText {
  private static final String NONE = "-";

  private CompareText() {}

  /** Prints the parameters, all tables and the verdict. */
  public static void print(CompareResult result, PrintWriter out) {
    header(result, out);
    Table.print(throughput(result), 1, out);
    if (result.parameters().workload().source() == CompareOptions.Source.ETCD
        || result.parameters().workload().openLoop()) {
      out.println();
      Table.print(committed(result), 1, out);
    }
    out.println();
    Table.print(cost(result), 1, out);
    if (result.network() != null) {
      out.println();
      Table.print(betweenSites(result), 1, out);
    }
    if (result.parameters().workload().openLoop()) {
      out.println();
      Table.print(latency(result), 1, out);
    }
    out.println();
    verdict(result, out);
  }

  private static void header(CompareResult result, PrintWriter out) {
    CompareOptions options = result.parameters();
    ClusterOptions clusters = options.clusters();
    Thresholds tolerated = clusters.thresholds(1);
    line(
        out,
        "%d+%d replicas (u=%d, r=%d)%s, %,d B, source %s%s, acknowledged from %s, %s, faults: %s",
        clusters.senders(),
        clusters.receivers(),
        tolerated.u(),
        tolerated.r(),
        clusters.duplex() ? ", duplex (results per direction)" : "",
        options.workload().bytes(),
        options.workload().source().name().toLowerCase(Locale.ROOT),
        target(options.workload().target()),
        options.workload().durable() ? "disk" : "memory",
        options.hosting().each() ? "a process each" : "one process",
        clusters.faults().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    CompareOptions.Timing timing = options.timing();
    line(
        out,
        "%d rounds of %.1f s after at least %.1f s of warm-up; %s, %d cores, %s, commit %s",
        timing.rounds(),
        timing.seconds(),
        timing.warmupSeconds(),
        result.environment().cpu(),
        result.environment().cores(),
        result.environment().picsou(),
        result.environment().commit());
    out.println(acknowledgments(options));
    network(result, out);
    if (result.ceiling() != null) {
      line(
          out,
          "Ceiling: one raw gRPC stream carries %s entries/s, %s MB/s",
          number(result.ceiling().summary().entriesPerSecond().median()),
          number(result.ceiling().summary().megabytesPerSecond().median()));
    }
    out.println();
  }

  /** Says when an entry counts as delivered, and what an acknowledgment means in each system. */
  private static String acknowledgments(CompareOptions options) {
    String meaning;
    if (options.workload().target().etcd()) {
      meaning = "the target's etcd has committed it.";
    } else if (options.workload().durable()) {
      meaning = "they have written it to their log files with fsync.";
    } else {
      meaning = "it is in their memory, which Picsou's guarantees exclude (see --acks).";
    }
    String kafka =
        " KAFKA's receivers count it in the same way, but its acknowledgment comes from the brokers:"
            + " with acks=all, every in-sync replica has written it, without fsync.";
    return "Receivers count and acknowledge an entry when "
        + meaning
        + (options.systems().contains(KafkaContender.NAME) ? kafka : "");
  }

  private static String target(CompareOptions.Target target) {
    return target.etcd() ? ", target " + target.name().toLowerCase(Locale.ROOT) : "";
  }

  private static void network(CompareResult result, PrintWriter out) {
    NetworkMeasurement measured = result.network();
    if (measured != null) {
      CompareOptions.Limits limits = result.parameters().hosting().limits();
      line(
          out,
          "Network, asked for (and measured): NIC %s, pair %s, line %s Mbit/s, round trip %d (%.1f) ms, %s",
          limit(limits.nicMbit(), measured.nicMbit()),
          limit(limits.pairMbit(), measured.pairMbit()),
          limit(limits.lineMbit(), null),
          limits.rttMillis(),
          measured.acrossRttMillis(),
          limits.tcp().text());
    }
    String brokers = result.parameters().hosting().bootstrap();
    if (brokers != null) {
      line(out, "Kafka brokers at %s; they are not included in CPU s and peak MB", brokers);
    }
  }

  private static String limit(double mbit, NetworkMeasurement.Spread measured) {
    String asked = mbit == 0 ? "no limit" : NetworkShape.text(mbit);
    return measured == null ? asked : text("%s (%s)", asked, number(measured.median()));
  }

  private static List<List<String>> throughput(CompareResult result) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "system", "entries/s", "min", "max", "MB/s", "QUACK/s", "x ATA", "x KAFKA", "ceiling"));
    for (SystemResult system : result.systems()) {
      Summary summary = system.summary();
      rows.add(
          List.of(
              system.name(),
              number(summary.entriesPerSecond().median()),
              number(summary.entriesPerSecond().min()),
              number(summary.entriesPerSecond().max()),
              number(summary.megabytesPerSecond().median()),
              number(summary.quacksPerSecond()),
              orNone(summary.toAta()),
              orNone(summary.toKafka()),
              orNone(summary.ofCeiling())));
    }
    return rows;
  }

  /**
   * Compares the throughput with the source's commit rate, which is its upper bound, and shows the
   * lag.
   */
  private static List<List<String>> committed(CompareResult result) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("source commits", "entries/s", "MB/s", "arrived", "lag s", "min", "max"));
    for (SystemResult system : result.systems()) {
      Summary summary = system.summary();
      double rate = summary.committedPerSecond() == null ? 0 : summary.committedPerSecond();
      rows.add(
          List.of(
              system.name(),
              number(rate),
              number(rate * result.parameters().workload().bytes() / 1e6),
              rate == 0 ? NONE : number(summary.entriesPerSecond().median() / rate),
              number(summary.lagSeconds().median()),
              number(summary.lagSeconds().min()),
              number(summary.lagSeconds().max())));
    }
    return rows;
  }

  private static List<List<String>> cost(CompareResult result) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "per entry",
            "copies",
            "busiest sender",
            "cross B",
            "local B",
            "acks B",
            "resent",
            "dropped",
            "CPU s",
            "machine CPU",
            "peak MB"));
    for (SystemResult system : result.systems()) {
      RoundResult.Wire wire = system.summary().wire();
      rows.add(
          List.of(
              system.name(),
              text("%.3f", wire.copies()),
              orNone(wire.busiestSender()),
              number(wire.crossBytes()),
              number(wire.localBytes()),
              number(wire.ackBytes()),
              text("%,d", wire.resent()),
              text("%,d", wire.dropped()),
              number(system.summary().cpuSeconds()),
              percent(system.summary().cpuUtilization()),
              number(system.summary().peakMegabytes())));
    }
    return rows;
  }

  private static List<List<String>> betweenSites(CompareResult result) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("wire B/entry", "A to B", "B to A", "both"));
    for (SystemResult system : result.systems()) {
      WireBytes bytes = system.summary().wire().betweenSites();
      rows.add(
          List.of(
              system.name(),
              number(bytes.forward()),
              number(bytes.back()),
              number(bytes.forward() + bytes.back())));
    }
    return rows;
  }

  private static List<List<String>> latency(CompareResult result) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("latency ms", "p50", "p99", "p99.9"));
    for (SystemResult system : result.systems()) {
      List<String> row = new ArrayList<>(List.of(system.name()));
      system.summary().latencyMillis().forEach(millis -> row.add(number(millis)));
      while (row.size() < rows.get(0).size()) {
        row.add(NONE);
      }
      rows.add(row);
    }
    return rows;
  }

  /** Prints whether each system has kept its guarantee. */
  public static void verdict(CompareResult result, PrintWriter out) {
    for (SystemResult system : result.systems()) {
      long lost = system.rounds().stream().mapToLong(round -> round.verdict().lost()).sum();
      if (lost > 0) {
        line(out, "%s lost %,d entries, which its guarantee allows.", system.name(), lost);
      }
    }
    result.problems().forEach(problem -> line(out, "PROBLEM: %s", problem));
    out.println(
        result.problems().isEmpty()
            ? "OK: in every round each correct receiver had what its system guarantees"
                + " (digests)."
            : "FAILED: see above.");
  }

  private static String number(double value) {
    return Rounding.twoDigits(value);
  }

  private static String percent(Double share) {
    return share == null ? NONE : text("%.0f%%", 100 * share);
  }

  private static String orNone(Double value) {
    return value == null ? NONE : number(value);
  }

  private static void line(PrintWriter out, String format, Object... arguments) {
    out.println(text(format, arguments));
  }

  private static String text(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }
}
