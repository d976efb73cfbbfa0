package io.picsou.sim.scenario;

import static io.picsou.sim.scenario.SeededRandom.MILLIS;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Peer;
import io.picsou.sim.liar.SenderLie;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws what senders lack: gaps in front of the starts of snapshots, which differ from sender to
 * sender, and old entries that are gone. And receivers that come too late for them.
 */
final class GapGenerator {
  private final SeededRandom dice;
  private final Workload workload;
  private final long healAtNanos;
  private final List<Fault> faults = new ArrayList<>();

  GapGenerator(SeededRandom dice, Workload workload, long healAtNanos) {
    this.dice = dice;
    this.workload = workload;
    this.healAtNanos = healAtNanos;
  }

  List<Fault> faults(Cluster senders, Cluster receivers) {
    long common = dice.chance(0.5) ? start() : 0;
    boolean expires = dice.chance(0.6);
    for (int id = 0; id < senders.size(); id++) {
      Peer peer = Peer.sender(id);
      gap(peer, common);
      gap(peer, dice.chance(0.3) ? start() : 0);
      if (expires && dice.chance(0.9)) {
        long at = dice.between(0, healAtNanos - 1);
        faults.add(new Fault.Expiry(peer, at, dice.between(1, rounds() * workload.round())));
      }
    }
    for (int id = 0; id < receivers.size(); id++) {
      if (dice.chance(0.3)) {
        long back = dice.between(MILLIS, healAtNanos);
        faults.add(new Fault.Crash(Peer.receiver(id), 0, back, true));
      }
    }
    return faults;
  }

  /** Some of the senders that lie do so about what is gone. */
  List<Fault> lying(List<Fault> drawn) {
    return drawn.stream()
        .map(
            fault ->
                fault instanceof Fault.LyingSender liar && dice.chance(0.6)
                    ? new Fault.LyingSender(
                        liar.peer(), dice.one(SenderLie.FALSE_GAPS, SenderLie.NO_GAPS))
                    : fault)
        .toList();
  }

  private void gap(Peer peer, long start) {
    if (start > 1) {
      long longest = Math.min(start - 1, 2L * workload.round());
      faults.add(new Fault.Gap(peer, start - dice.between(1, longest), start - 1));
    }
  }

  /** Where some snapshot starts. */
  private long start() {
    return 1 + (long) dice.between(1, rounds()) * workload.round();
  }

  private int rounds() {
    return (workload.entries() - 1) / workload.round();
  }
}
