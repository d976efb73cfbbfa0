package io.picsou.lab.bench.compare;

import com.google.common.math.Quantiles;
import io.picsou.lab.bench.compare.CompareResult.Summary;
import io.picsou.lab.bench.compare.CompareResult.SystemResult;
import io.picsou.lab.bench.compare.RoundResult.Wire;
import io.picsou.lab.bench.net.WireBytes;
import io.picsou.lab.bench.rounds.Spread;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Summarizes the rounds of each system as medians, and as ratios between the medians. */
final class Summaries {
  private static final String ATA = "ATA";

  private final ClusterOptions clusters;
  private final Map<Contender, List<RoundResult>> rounds;

  Summaries(ClusterOptions clusters, Map<Contender, List<RoundResult>> rounds) {
    this.clusters = clusters;
    this.rounds = rounds;
  }

  /** Returns the results by system name, in the order in which the systems were given. */
  Map<String, SystemResult> all() {
    Map<String, SystemResult> results = new LinkedHashMap<>();
    rounds.forEach((system, measured) ->
        results.put(
            system.name(),
            new SystemResult(
                system.name(), system.guarantee(), measured, summary(system, measured))));
    return results;
  }

  private Summary summary(Contender system, List<RoundResult> measured) {
    Spread rate = Spread.of(measured.stream().map(RoundResult::entriesPerSecond));
    return new Summary(
        rate,
        Spread.of(measured.stream().map(RoundResult::megabytesPerSecond)),
        median(measured, RoundResult::quacksPerSecond),
        medianOrNull(measured, RoundResult::committedPerSecond),
        spreadOrNull(measured, RoundResult::lagSeconds),
        ratio(rate.median(), ATA),
        ratio(rate.median(), KafkaContender.NAME),
        ofCeiling(system, rate.median()),
        wire(measured),
        median(measured, RoundResult::totalCpuSeconds),
        medianOrNull(measured, RoundResult::cpuUtilization),
        median(measured, RoundResult::totalPeakMegabytes),
        latency(measured));
  }

  private static double median(List<RoundResult> measured, ToDoubleFunction<RoundResult> metric) {
    return Quantiles.median().compute(measured.stream().map(metric::applyAsDouble).toList());
  }

  private static Spread spreadOrNull(
      List<RoundResult> measured, Function<RoundResult, Double> metric) {
    List<Double> values = measured.stream().map(metric).filter(Objects::nonNull).toList();
    return values.isEmpty() ? null : Spread.of(values.stream());
  }

  private static Double medianOrNull(
      List<RoundResult> measured, Function<RoundResult, Double> metric) {
    Spread spread = spreadOrNull(measured, metric);
    return spread == null ? null : spread.median();
  }

  private Double rate(String name) {
    return rounds.entrySet().stream()
        .filter(system -> system.getKey().name().equals(name))
        .map(system -> median(system.getValue(), RoundResult::entriesPerSecond))
        .filter(rate -> rate > 0)
        .findFirst()
        .orElse(null);
  }

  private Double ratio(double rate, String other) {
    Double base = rate(other);
    return base == null ? null : rate / base;
  }

  /** In duplex, the machine carries the measured rate once in each direction. */
  private Double ofCeiling(Contender system, double rate) {
    Double raw = ratio(rate, RawContender.NAME);
    if (raw == null || system.guarantee() == Guarantee.NOTHING) {
      return null;
    }
    return raw * system.copies(clusters) * clusters.links();
  }

  private static Wire wire(List<RoundResult> measured) {
    return new Wire(
        median(measured, round -> round.wire().crossBytes()),
        median(measured, round -> round.wire().localBytes()),
        median(measured, round -> round.wire().ackBytes()),
        median(measured, round -> round.wire().copies()),
        (long) median(measured, round -> round.wire().resent()),
        (long) median(measured, round -> round.wire().dropped()),
        medianOrNull(measured, round -> round.wire().busiestSender()),
        measured.get(0).wire().betweenSites() == null
            ? null
            : new WireBytes(
                median(measured, round -> round.wire().betweenSites().forward()),
                median(measured, round -> round.wire().betweenSites().back())));
  }

  private static List<Double> latency(List<RoundResult> measured) {
    // Leaving out only the rounds without a latency would leave out the slowest ones.
    if (measured.stream().anyMatch(round -> round.latency() == null)) {
      return List.of();
    }
    return List.of(
        median(measured, round -> round.latency().p50()),
        median(measured, round -> round.latency().p99()),
        median(measured, round -> round.latency().p999()));
  }
}
