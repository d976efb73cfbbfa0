package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.replica.HostSample;
import io.picsou.lab.bench.replica.ReplicaKind;
import io.picsou.lab.bench.replica.ReplicaSample;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.lab.bench.replica.Traffic;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final double TICK = 0.2;

  private static final List<RolePlan> RECEIVER =
      List.of(
          new RolePlan(ReplicaKind.RECEIVER, 0, null, 0, FaultMode.CORRECT, Map.of(), null, null));

  /** Returns when the warm-up ends, given the compilers' total CPU time as a function of time. */
  private static double over(double minSeconds, DoubleUnaryOperator compiled) {
    return over(minSeconds, compiled, at -> 1_000 * at);
  }

  /** Also takes the number of delivered entries as a function of time. */
  private static double over(
      double minSeconds, DoubleUnaryOperator compiled, DoubleUnaryOperator delivered) {
    return over(minSeconds, compiled, delivered, 0);
  }

  /** Also takes the rate of a load with which the system must have caught up. */
  private static double over(
      double minSeconds, DoubleUnaryOperator compiled, DoubleUnaryOperator delivered, double load) {
    WarmUp warmUp = new WarmUp(new Timing(minSeconds, 1, 1), Guarantee.EVERYTHING, load);
    for (double at = TICK; ; at += TICK) {
      long sequence = (long) delivered.applyAsDouble(at);
      FleetSample sample = new FleetSample(RECEIVER);
      sample.add(
          "all",
          new HostSample(
              (long) (at * 1e9),
              0,
              (long) (compiled.applyAsDouble(at) * 1e9),
              0,
              List.of(new ReplicaSample(sequence, sequence, 0, Traffic.NONE))));
      sample.addCommitted(List.of((long) (load * at)));
      if (warmUp.over(at, sample)) {
        return at;
      }
    }
  }

  @Test
  void lastsTheMinimumTimeIfCompilersAreQuiet() {
    assertThat(over(5, at -> Math.min(at, 1))).isBetween(5.0, 5.0 + TICK);
  }

  @Test
  void doesNotEndWhileASystemWithFaultsIsStalled() {
    DoubleUnaryOperator stalledUntil7 = at -> 1_000 * (at < 7 ? Math.min(at, 2) : at);
    assertThat(over(5, at -> 0, stalledUntil7, 0)).isLessThan(7);
    assertThat(over(5, at -> 0, stalledUntil7, 1_000)).isBetween(7.0, 7 + 5.0);
  }

  @Test
  void continuesWhileCompilersAreBusy() {
    assertThat(over(5, at -> Math.min(at, 7) * 0.1)).isBetween(8.2, 8.2 + 2 * TICK);
  }

  @Test
  void continuesWhileCompilersWorkInBursts() {
    // Bursts of 0.5 s every 5 s, until 62.5 s. A window of 15 s with only one burst is quiet.
    assertThat(over(30, at -> Math.min((int) (at / 5), 12) * 0.5)).isBetween(70.0, 70.0 + 2 * TICK);
  }

  @Test
  void continuesWhileThroughputRises() {
    double fastest = over(5, at -> 1, at -> 1_000 * (at < 12 ? at * at : 24 * at - 144));
    assertThat(fastest).isBetween(15.5, 16.5);
    assertThat(over(5, at -> 1, at -> 1e6 * Math.sqrt(at))).isBetween(5.0, 5.0 + TICK);
  }

  @Test
  void endsInAnyCase() {
    assertThat(over(5, at -> 1, at -> Math.pow(2, at))).isBetween(40.0, 40.0 + TICK);
    assertThat(over(5, at -> at)).isBetween(40.0, 40.0 + TICK);
    assertThat(over(0, at -> at)).isEqualTo(TICK);
  }
}
