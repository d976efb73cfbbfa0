package io.picsou.lab.bench;

import static io.picsou.lab.bench.rounds.Rounding.twoDigits;

import io.picsou.lab.bench.connect.ConnectRound;
import io.picsou.lab.bench.connect.Replicator;
import io.picsou.lab.bench.rounds.Spread;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the results of {@code picsou bench connect} as tables with one row for each system. */
final class ConnectText {
  static final String NONE = "-";
  private static final String RATE_ROW = "%-21s %12s %12s %12s %14s %12s%n";
  private static final String LAG_ROW = "%-21s %12s %12s %12s %14s %12s %12s%n";
  private static final String CPU_ROW = "%-21s%s%n";
  private static final String WIRE_ROW = "%-21s %12s %12s %12s%n";

  private ConnectText() {}

  /** Returns the median throughput with its range, and its ratio to MirrorMaker 2's. */
  static String rates(Map<Replicator, List<ConnectRound>> results) {
    StringBuilder table =
        new StringBuilder(
            RATE_ROW.formatted(
                "system", "entries/s", "min", "max", "x MIRRORMAKER", "machine CPU"));
    Spread base =
        spread(results.getOrDefault(Replicator.MIRRORMAKER, List.of()), ConnectRound::perSecond);
    boolean rateMissing = false;
    for (Map.Entry<Replicator, List<ConnectRound>> system : results.entrySet()) {
      Spread rate = spread(system.getValue(), ConnectRound::perSecond);
      Spread cpu = spread(system.getValue(), ConnectRound::cpuUtilization);
      boolean comparable = rate.median() > 0 && base != null && base.median() > 0;
      rateMissing |= rate.median() == 0;
      table.append(
          RATE_ROW.formatted(
              system.getKey(),
              perSecond(rate.median()),
              perSecond(rate.min()),
              perSecond(rate.max()),
              comparable ? twoDigits(rate.median() / base.median()) : NONE,
              cpu == null ? NONE : format("%.0f%%", 100 * cpu.median())));
    }
    if (rateMissing) {
      table.append(format("%s: too few records arrived for a rate. Set more --entries.%n", NONE));
    }
    return table.toString();
  }

  /** Returns the median lag with its range, and the latency of the systems that kept up. */
  static String lags(Map<Replicator, List<ConnectRound>> results) {
    StringBuilder table =
        new StringBuilder(
            LAG_ROW.formatted(
                "system", "lag ms", "min", "max", "median ms", "99 % ms", "written/s"));
    results.forEach((system, rounds) -> {
      Spread lag = spread(rounds, ConnectRound::lagMillis);
      table.append(
          LAG_ROW.formatted(
              system,
              twoDigits(lag.median()),
              twoDigits(lag.min()),
              twoDigits(lag.max()),
              latency(rounds, 50),
              latency(rounds, 99),
              perSecond(spread(rounds, ConnectRound::writtenPerSecond).median())));
    });
    return table.toString();
  }

  /** Returns the median bytes per entry between the sides of a shaped network. */
  static String wireBytes(Map<Replicator, List<ConnectRound>> results) {
    StringBuilder table =
        new StringBuilder(WIRE_ROW.formatted("wire B/entry", "A to B", "B to A", "both"));
    results.forEach((system, rounds) -> {
      double forward = spread(rounds, round -> round.wire().forward()).median();
      double back = spread(rounds, round -> round.wire().back()).median();
      table.append(
          WIRE_ROW.formatted(
              system, twoDigits(forward), twoDigits(back), twoDigits(forward + back)));
    });
    return table.toString();
  }

  /** Returns the median CPU time per entry of each process. */
  static String cpu(Map<Replicator, List<ConnectRound>> results) {
    List<String> processes =
        results.values().stream()
            .flatMap(List::stream)
            .flatMap(round -> round.cpuMicros().keySet().stream())
            .distinct()
            .toList();
    StringBuilder table =
        new StringBuilder(CPU_ROW.formatted("CPU us/entry", columns(processes, name -> name)));
    results.forEach((system, rounds) ->
        table.append(
            CPU_ROW.formatted(
                system,
                columns(processes, name -> median(rounds, round -> round.cpuMicros().get(name))))));
    return table.toString();
  }

  static String columns(List<String> processes, Function<String, String> cell) {
    return processes.stream()
        .map(name -> " %9s".formatted(cell.apply(name)))
        .collect(Collectors.joining());
  }

  static <T> String median(List<T> rounds, Function<T, Number> metric) {
    Spread spread = spread(rounds, metric);
    return spread == null ? NONE : twoDigits(spread.median());
  }

  /** Returns one line of progress, with the result of one round. */
  static String round(String name, Replicator system, ConnectRound round) {
    String line = name + ": " + system + " " + perSecond(round.perSecond()) + " entries/s";
    return round.lagMillis() == null
        ? line
        : line + ", lag " + twoDigits(round.lagMillis().doubleValue()) + " ms";
  }

  private static String latency(List<ConnectRound> rounds, int percent) {
    if (rounds.stream().anyMatch(round -> round.millis().isEmpty())) {
      return NONE;
    }
    return twoDigits(spread(rounds, round -> round.percentile(percent)).median());
  }

  /** Returns null if no round has the metric. */
  static <T> Spread spread(List<T> rounds, Function<T, Number> metric) {
    List<Double> values =
        rounds.stream().map(metric).filter(Objects::nonNull).map(Number::doubleValue).toList();
    return values.isEmpty() ? null : Spread.of(values.stream());
  }

  private static String perSecond(double rate) {
    return rate == 0 ? NONE : twoDigits(rate);
  }

  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
