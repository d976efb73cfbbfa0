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
 * Checks that a receiver skips entries only if correct replicas can no longer supply the next one,
 * and only up to the first usable snapshot start (docs/protocol.md, section 7, "Gaps").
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
   * Without commit proofs, an entry can be supplied only if correct replicas with a stake of r + 1
   * can vouch for it.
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

  /** With Byzantine replicas, a peer vouches only for entries that it has delivered. */
  private boolean vouches(ReceiverNode peer, long sequence) {
    return proofs() || !peer.link().toleratesByzantine() || peer.applied() >= sequence;
  }

  private boolean proofs() {
    return history.scenario().setup().proofs();
  }

  /**
   * Checks that no earlier snapshot start was usable. Senders with a stake of r + 1 must have known
   * it for long enough to report it.
   */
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

  /**
   * Other receivers know of a peer's entries after its own gap only as far as its φ-list reaches.
   */
  private boolean isKnownToHold(ReceiverNode peer, long sequence) {
    long acknowledgeable = arrivals.prefix(peer.peer().replica()) + history.options().phi();
    return sequence <= acknowledgeable && holds(peer, sequence);
  }

  private static boolean holds(ReceiverNode peer, long sequence) {
    AtomicBoolean found = new AtomicBoolean();
    HeldFrames.visitStored(
        peer.protocol(),
        frame -> {
          if (frame.first() <= sequence && sequence <= frame.last()) {
            found.set(true);
          }
        });
    return found.get();
  }
}
