package io.picsou.sim.check;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Side;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.node.SenderNode;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Docs/protocol.md, section 7, "Gaps": a receiver gives up entries only if no correct replica can
 * give it the next one any more, and only directly in front of the start of a snapshot.
 */
final class SkipChecker extends Checker {
  private final ArrivalTracker arrivals;

  SkipChecker(History history, ArrivalTracker arrivals) {
    super(history);
    this.arrivals = arrivals;
  }

  @Override
  public void skipped(ReceiverNode at, long first, long last) {
    if (!at.correct()) {
      return;
    }
    require(
        history.log().isStart(last + 1),
        "%s skips %d-%d, but no snapshot starts after them",
        at.peer(),
        first,
        last);
    requireTooFewSuppliers(
        at, first, history.senders(), at.link().sending(), node -> node.canSupply(first));
    requireTooFewSuppliers(
        at,
        first,
        history.receivers(),
        at.link().receiving(),
        node -> node.up() && isKnownToHold(node, first) && vouches(node, first));
    requireOldest(at, first, last);
  }

  /**
   * Without commit proofs, an entry is of use only if an honest replica is sure to vouch for it.
   */
  private <N extends Node<?>> void requireTooFewSuppliers(
      ReceiverNode at, long entry, List<N> nodes, Cluster cluster, Predicate<N> canSupply) {
    long stake = 0;
    for (N node : nodes) {
      boolean member = node.peer().replica() < cluster.size();
      stake +=
          member && node.correct() && canSupply.test(node)
              ? cluster.stake(node.peer().replica())
              : 0;
    }
    require(
        stake < (proofs() ? 1 : cluster.honestStake()),
        "%s skips entry %d, which correct replicas of %s can still supply",
        at.peer(),
        entry,
        cluster.id());
  }

  /** Where replicas may lie, peers vouch only for what others have vouched for. */
  private boolean vouches(ReceiverNode peer, long sequence) {
    return proofs() || !peer.link().toleratesLies() || peer.applied() >= sequence;
  }

  private boolean proofs() {
    return history.scenario().setup().proofs();
  }

  /** Where senders may lie, several have to name the same start, which takes them a moment. */
  private void requireOldest(ReceiverNode at, long first, long last) {
    Cluster senders = history.scenario().cluster(Side.SENDING);
    long agreementNanos = 2 * history.options().maxReorderWindow().toNanos();
    for (long start = first + 1; start <= last; start++) {
      if (!history.log().isStart(start)) {
        continue;
      }
      long stake = 0;
      for (SenderNode sender : history.senders()) {
        boolean named = sender.correct() && sender.knowsStart(start, agreementNanos);
        stake += named ? senders.stake(sender.peer().replica()) : 0;
      }
      require(
          stake < senders.honestStake(),
          "%s skips %d-%d, but could have resumed at %d",
          at.peer(),
          first,
          last,
          start);
    }
  }

  /** Of what a peer has behind a gap of its own, others only know as much as its φ-list has. */
  private boolean isKnownToHold(ReceiverNode peer, long sequence) {
    long shown = arrivals.prefix(peer.peer().replica()) + history.options().phi();
    return sequence <= shown && holds(peer, sequence);
  }

  private static boolean holds(ReceiverNode peer, long sequence) {
    AtomicBoolean found = new AtomicBoolean();
    HeldFrames.visit(
        peer.protocol(),
        frame -> {
          if (frame.first() <= sequence && sequence <= frame.last()) {
            found.set(true);
          }
        });
    return found.get();
  }
}
