package io.picsou.bench;

import io.picsou.bench.connect.ConnectRound;
import io.picsou.bench.connect.Replicator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What {@code picsou bench connect} measured, as tables with a line for each system. */
final class ConnectText {
  private static final String NO_RATE = "-";

  private ConnectText() {}

  /** The rates, and how they compare with MirrorMaker's if it took part. */
  static String rates(Map<Replicator, List<ConnectRound>> all) {
    StringBuilder text =
        new StringBuilder(line("%-12s %12s %14s", "system", "entries/s", "x MIRRORMAKER"));
    double base = rate(all.getOrDefault(Replicator.MIRRORMAKER, List.of()));
    boolean unknown = false;
    for (Map.Entry<Replicator, List<ConnectRound>> each : all.entrySet()) {
      double rate = rate(each.getValue());
      unknown |= rate == 0;
      text.append(
          line(
              "%-12s %12s %14s",
              each.getKey(),
              perSecond(rate),
              rate == 0 || base == 0 ? NO_RATE : String.format(Locale.ROOT, "%.2f", rate / base)));
    }
    if (unknown) {
      text.append(line("%s: all entries came in one record. Set more --entries.", NO_RATE));
    }
    return text.toString();
  }

  /** How long entries took. */
  static String latencies(Map<Replicator, List<ConnectRound>> all) {
    StringBuilder text =
        new StringBuilder(line("%-12s %12s %12s", "system", "median ms", "99 % ms"));
    all.forEach(
        (contestant, results) ->
            text.append(
                line("%-12s %,12d %,12d", contestant, millis(results, 50), millis(results, 99))));
    return text.toString();
  }

  /** One system's result of a round, for somebody who waits for the tables. */
  static String round(String round, Replicator contestant, ConnectRound results) {
    String figure =
        results.millis().isEmpty()
            ? perSecond(results.perSecond()) + " entries/s"
            : "median " + results.percentile(50) + " ms";
    return round + ": " + contestant + " " + figure;
  }

  private static String perSecond(double rate) {
    return rate == 0 ? NO_RATE : String.format(Locale.ROOT, "%,.0f", rate);
  }

  private static String line(String format, Object... values) {
    return String.format(Locale.ROOT, format + "%n", values);
  }

  /** The median of all rounds; 0 if most had none. */
  private static double rate(List<ConnectRound> rounds) {
    double[] sorted = rounds.stream().mapToDouble(ConnectRound::perSecond).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
  }

  private static long millis(List<ConnectRound> rounds, int percent) {
    long[] sorted = rounds.stream().mapToLong(each -> each.percentile(percent)).sorted().toArray();
    return sorted[sorted.length / 2];
  }
}
