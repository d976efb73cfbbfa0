package io.picsou.sim.check;

import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Messages;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.ReceiverNode;

/**
 * Checks that a correct receiver's acknowledgments are true: the durable position, the cumulative
 * position and every bit of the φ-list.
 */
final class AckChecker extends Checker {
  private final ArrivalTracker arrivals;

  /**
   * The last checked acknowledgment. The same object is often sent to many replicas, and needs only
   * one check.
   */
  private Ack checked;

  AckChecker(History history, ArrivalTracker arrivals) {
    super(history);
    this.arrivals = arrivals;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // This only avoids checking one instance repeatedly.
  public void sent(Node<?> from, Envelope out) {
    Ack ack = Messages.ack(out.message());
    if (ack != null && ack != checked && from instanceof ReceiverNode receiver && from.correct()) {
      check(receiver, ack);
      checked = ack;
    }
  }

  private void check(ReceiverNode receiver, Ack ack) {
    int id = receiver.peer().replica();
    require(
        history.fromMemory() || ack.durable() <= receiver.durable(),
        "receiver %d acknowledges %d as durable, but only %d is",
        id,
        ack.durable(),
        receiver.durable());
    require(
        ack.held() <= arrivals.prefix(id),
        "receiver %d acknowledges %d, but only %d has arrived",
        id,
        ack.held(),
        arrivals.prefix(id));
    long[] phi = ack.phi();
    require(
        phi.length <= (history.options().phi() + 63) / 64,
        "receiver %d sends a list of %d words",
        id,
        phi.length);
    for (int word = 0; word < phi.length; word++) {
      for (long bits = phi[word]; bits != 0; bits &= bits - 1) {
        long sequence = ack.held() + 1 + 64L * word + Long.numberOfTrailingZeros(bits);
        require(
            arrivals.has(id, sequence),
            "receiver %d shows entry %d in its list, which has not arrived",
            id,
            sequence);
      }
    }
  }
}
