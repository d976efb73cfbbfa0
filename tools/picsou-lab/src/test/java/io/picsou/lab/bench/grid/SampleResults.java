package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.grid.PointResult.Kind;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Fake results, so that tests of reports need not run a benchmark. */
public final class SampleResults {
  /** How long they pretend to have been measured. */
  public static final Timing TIMING = new Timing(1, 2, 3);

  /** Where they pretend to have been measured. */
  public static final Environment MACHINE =
      new Environment(
          "2026-01-02T03:04:05Z", "A processor <64>", 2, 8_000, "Linux 6", "VM 17", "0.1.0", "abc");

  private static final Map<String, Double> SPEED =
      Map.of("PICSOU", 0.9, "OST", 1.3, "ATA", 0.3, "LL", 0.35, "OTU", 0.32, "KAFKA", 0.05);

  private SampleResults() {}

  /** A result with a throughput that falls with replicas and bytes. */
  public static PointResult of(Point point, Kind kind) {
    double copies = point.system().equals("ATA") ? point.replicas() : 1;
    double rate =
        SPEED.get(point.system())
            * 4e9
            / (point.bytes() + 400)
            / (point.replicas() * Math.sqrt(copies))
            / Math.log(3.0 + point.stake())
            * (point.phi() == null ? 1 : (40 + point.phi()) / 400.0);
    return of(point, kind, kind == Kind.MEASURED ? rate : rate * 1.6);
  }

  /** A result with this throughput. */
  public static PointResult of(Point point, Kind kind, double rate) {
    boolean measured = kind == Kind.MEASURED;
    List<Round> rounds =
        (measured ? Stream.of(0.8, 1.0, 1.25) : Stream.of(1.0))
            .map(factor -> round(point, factor * rate))
            .toList();
    SystemResult system = new SystemResult(point.system(), List.of(), rounds);
    return new PointResult(kind, point, TIMING, measured ? MACHINE : null, List.of(system));
  }

  private static Round round(Point point, double rate) {
    return new Metrics()
        .put(Round.RATE, rate)
        .put(Metrics.MEGABYTES, rate * point.bytes() / 1e6)
        .put(Metrics.QUACKS, rate * 1.02)
        .put(Metrics.COPIES, 1)
        .round();
  }
}
