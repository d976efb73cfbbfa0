package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.replica.HostSample;
import io.picsou.lab.bench.replica.ReplicaKind;
import io.picsou.lab.bench.replica.ReplicaSample;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.lab.bench.replica.Traffic;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MeasurementTest {
  private static final long SECOND = 1_000_000_000;

  private static RolePlan role(ReplicaKind kind, int replica, FaultMode faultMode) {
    String cluster = kind.receiving() ? "B" : "A";
    return new RolePlan(kind, 0, cluster, replica, faultMode, Map.of(), null, null);
  }

  private static final List<RolePlan> ROLES =
      List.of(
          role(ReplicaKind.SENDER, 0, FaultMode.CORRECT),
          role(ReplicaKind.RECEIVER, 0, FaultMode.CORRECT),
          role(ReplicaKind.RECEIVER, 1, FaultMode.CORRECT),
          role(ReplicaKind.RECEIVER, 2, FaultMode.CRASHED));

  /** The receivers are at these sequences; the crashed one stays at 0. */
  private static FleetSample sample(long seconds, long quacked, long first, long second) {
    FleetSample sample = new FleetSample(ROLES);
    sample.add(
        "all",
        new HostSample(
            seconds * SECOND,
            seconds * SECOND / 2,
            0,
            100_000_000,
            List.of(sent(quacked), received(first), received(second), received(0))));
    return sample;
  }

  private static ReplicaSample sent(long quacked) {
    return new ReplicaSample(quacked, 0, quacked, new Traffic(0, 0, quacked, Map.of(), 0, 0));
  }

  private static ReplicaSample received(long sequence) {
    return new ReplicaSample(
        sequence,
        sequence,
        0,
        new Traffic(sequence * 10, 0, 0, Map.of(0, sequence, 1, sequence / 2), 0, 0));
  }

  private static Measurement measured(Guarantee guarantee) {
    Measurement measurement = new Measurement(guarantee, 1);
    measurement.add(sample(1, 90, 100, 50));
    measurement.add(sample(2, 190, 200, 100));
    measurement.begin();
    measurement.add(sample(4, 590, 600, 400));
    return measurement;
  }

  @Test
  void theSlowestCorrectReceiverCountsAfterTheWarmUp() {
    Metrics metrics = new Metrics();
    measured(Guarantee.EVERYTHING).addRates(metrics, 10_000);
    assertThat(metrics.round().metrics())
        .isEqualTo(Map.of(Round.RATE, 150.0, Metrics.MEGABYTES, 1.5, Metrics.QUACKS, 200.0));
  }

  /** The source commits 100 entries per second. */
  private static Measurement withSource(long... slowestReceiver) {
    Measurement measurement = new Measurement(Guarantee.EVERYTHING, 1);
    for (int second = 0; second < slowestReceiver.length; second++) {
      FleetSample sample = sample(second, 0, 100L * second, slowestReceiver[second]);
      sample.addCommitted(List.of(100L * second));
      measurement.add(sample);
      if (second == 3) {
        measurement.begin();
      }
    }
    return measurement;
  }

  @Test
  void lagIsTheHighestAgeOfAnEntryThatACorrectReceiverLacks() {
    assertThat(withSource(0, 0, 0, 249, 249, 449).lagSeconds())
        .as("entry 250, committed after 2.5 s and missing after 4 s")
        .isEqualTo(1.5);
  }

  @Test
  void lagDuringTheWarmUpDoesNotCount() {
    assertThat(withSource(0, 0, 0, 300, 400).lagSeconds()).isZero();
  }

  @Test
  void aGeneratedLogHasNoLag() {
    assertThat(measured(Guarantee.EVERYTHING).lagSeconds()).isNull();
  }

  @Test
  void sharesAddUp() {
    assertThat(measured(Guarantee.SHARE).rate()).isEqualTo(350);
  }

  @Test
  void costsAreThoseOfTheMeasuredTime() {
    Metrics metrics = new Metrics();
    measured(Guarantee.EVERYTHING).addCosts(metrics);
    assertThat(metrics.round().metrics())
        .isEqualTo(Map.of("CPU s", 1.0, "peak MB", 100.0, "warm-up s", 1.0, "measured s", 2.0));
  }

  @Test
  void entriesInTransitDoNotDistortTheTraffic() {
    Metrics metrics = new Metrics();
    measured(Guarantee.EVERYTHING).addTraffic(metrics, sample(5, 700, 700, 700));
    assertThat(metrics.round().metrics())
        .containsEntry(Metrics.COPIES, 3.0)
        .containsEntry(Comparison.BUSIEST_SENDER, 2.0)
        .containsEntry(Metrics.CROSS_BYTES, 20.0)
        .containsEntry(Metrics.ACK_BYTES, 1.0);
  }
}
