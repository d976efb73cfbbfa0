package io.picsou.lab.bench;

import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.net.NetworkMeasurement.Spread;
import io.picsou.lab.bench.net.NetworkShape;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * Prints the requested and the measured values of an emulated network (bandwidth and round-trip
 * time) as a table.
 */
final class NetText {
  private static final String ROW = "%-42s %12s   %s%n";

  private NetText() {}

  static void print(NetworkShape shape, NetworkMeasurement measured, PrintWriter out) {
    out.printf(ROW, "", "asked for", "measured: median (min-max)");
    out.printf(
        ROW,
        "each NIC, all full both ways, Mbit/s",
        formatLimit(shape.nicMbit()),
        formatRates(measured.nicMbit()));
    out.printf(
        ROW,
        "each pair of hosts across, Mbit/s",
        formatLimit(shape.pairMbit()),
        formatRates(measured.pairMbit()));
    out.printf(
        ROW,
        "one host to %s across, Mbit/s".formatted(measured.sharedNicMbit().each().count()),
        formatLimit(
            DoubleStream.of(shape.nicMbit(), shape.lineMbit())
                .filter(mbit -> mbit > 0)
                .min()
                .orElse(0)),
        String.format(
            Locale.ROOT,
            "%.1f, each %s",
            measured.sharedNicMbit().total(),
            formatRates(measured.sharedNicMbit().each())));
    out.printf(
        ROW, "round trip across, ms", shape.rttMillis(), formatMillis(measured.acrossRttMillis()));
    out.printf(ROW, "round trip within a region, ms", "", formatMillis(measured.localRttMillis()));
    out.printf(
        ROW,
        "packet loss across, %",
        NetworkShape.text(shape.tcp().lossPercent()),
        String.format(Locale.ROOT, "%.2f retransmitted", measured.retransmittedPercent()));
    out.printf(ROW, "congestion control", shape.tcp().congestionControl(), "-");
    out.println();
    out.println("Measured is TCP's payload: at most 95.6 % of a limit. Delay: " + measured.delay());
  }

  /** Formats a bandwidth limit in Mbit/s, where 0 means unlimited. */
  private static String formatLimit(double mbit) {
    return mbit == 0 ? "no limit" : NetworkShape.text(mbit);
  }

  /** Formats rates in Mbit/s. Null means that they were not measured. */
  private static String formatRates(Spread spread) {
    return spread == null
        ? "-"
        : String.format(
            Locale.ROOT, "%.1f (%.1f-%.1f)", spread.median(), spread.min(), spread.max());
  }

  private static String formatMillis(Double millis) {
    return millis == null ? "-" : String.format(Locale.ROOT, "%.2f", millis);
  }
}
