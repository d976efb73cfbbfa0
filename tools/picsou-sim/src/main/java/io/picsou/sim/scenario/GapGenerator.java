package io.picsou.sim.scenario;

import static io.picsou.sim.scenario.SeededRandom.MILLIS;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Peer;
import io.picsou.sim.byzantine.SenderBehavior;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates gaps before snapshot starts, which differ between senders, and deletions of old
 * entries. It also makes some receivers start too late to get those entries.
 */
final class GapGenerator {
  private final SeededRandom random;
  private final Workload workload;
  private final long healAtNanos;
  private final List<Fault> faults = new ArrayList<>();

  GapGenerator(SeededRandom random, Workload workload, long healAtNanos) {
    this.random = random;
    this.workload = workload;
    this.healAtNanos = healAtNanos;
  }

  List<Fault> faults(Cluster senders, Cluster receivers) {
    long common = random.chance(0.5) ? start() : 0;
    boolean expires = random.chance(0.6);
    for (int id = 0; id < senders.size(); id++) {
      Peer peer = Peer.sender(id);
      gap(peer, common);
      gap(peer, random.chance(0.3) ? start() : 0);
      if (expires && random.chance(0.9)) {
        long at = random.between(0, healAtNanos - 1);
        faults.add(
            new Fault.Expiry(
                peer, at, random.between(1, snapshots() * workload.snapshotInterval())));
      }
    }
    for (int id = 0; id < receivers.size(); id++) {
      if (random.chance(0.3)) {
        long back = random.between(MILLIS, healAtNanos);
        faults.add(new Fault.Crash(Peer.receiver(id), 0, back, true));
      }
    }
    return faults;
  }

  /** Changes the behavior of some Byzantine senders to false reports about gaps. */
  List<Fault> withFalseGapReports(List<Fault> generated) {
    return generated.stream()
        .map(fault ->
            fault instanceof Fault.ByzantineSender byzantine && random.chance(0.6)
                ? new Fault.ByzantineSender(
                    byzantine.peer(),
                    random.oneOf(SenderBehavior.FALSE_GAPS, SenderBehavior.NO_GAPS))
                : fault)
        .toList();
  }

  private void gap(Peer peer, long start) {
    if (start > 1) {
      long longest = Math.min(start - 1, 2L * workload.snapshotInterval());
      faults.add(new Fault.Gap(peer, start - random.between(1, longest), start - 1));
    }
  }

  /** Returns a random snapshot start. */
  private long start() {
    return 1 + (long) random.between(1, snapshots()) * workload.snapshotInterval();
  }

  private int snapshots() {
    return (workload.entries() - 1) / workload.snapshotInterval();
  }
}
