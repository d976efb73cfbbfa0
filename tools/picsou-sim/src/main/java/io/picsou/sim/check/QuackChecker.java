package io.picsou.sim.check;

import io.picsou.core.protocol.Peer;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.node.SenderNode;

/**
 * Checks that some correct receiver holds every entry that a correct sender considers QUACKed. It
 * must be durable there, unless the link acknowledges from memory. There are two exceptions: a
 * receiver may have lost the entry in a later rollback, and a sender may treat entries as QUACKed
 * that its log lacked when it started.
 */
final class QuackChecker extends Checker {
  private final ArrivalTracker arrivals;

  /** With a quorum of one, the durable entries of a failed receiver survive in its topic. */
  private final boolean topicsSurvive;

  QuackChecker(History history, ArrivalTracker arrivals) {
    super(history);
    this.arrivals = arrivals;
    this.topicsSurvive = history.scenario().hasQuorumOfOne(Peer.sender(0));
  }

  @Override
  public void settled(Node<?> node) {
    if (node instanceof SenderNode sender && node.correct()) {
      long quacked = sender.protocol().quacked();
      long held = held(quacked);
      require(
          quacked <= held || (sender.startedAfterGap() && quacked <= sender.startedAfter()),
          "%s takes %d for QUACKed, but correct receivers hold only up to %d",
          node.peer(),
          quacked,
          held);
    }
  }

  private long held(long enough) {
    if (history.fromMemory()) {
      return arrivals.prefixAnywhere();
    }
    long most = 0;
    for (ReceiverNode receiver : history.receivers()) {
      if (receiver.correct() || topicsSurvive) {
        most = Math.max(most, receiver.mostDurable());
        if (most >= enough) {
          return most;
        }
      }
    }
    return most;
  }
}
