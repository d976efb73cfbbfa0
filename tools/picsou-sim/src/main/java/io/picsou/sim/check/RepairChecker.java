package io.picsou.sim.check;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.SenderNode;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;

/**
 * Checks that receivers repair each other's losses (docs/protocol.md, section 7). While every
 * receiver retains the whole log, no backfill may be needed. And no Byzantine replica may make a
 * receiver fetch entries that do not exist from a correct peer.
 */
final class RepairChecker extends Checker {
  RepairChecker(History history) {
    super(history);
  }

  /**
   * A fetch is based on the reports of enough senders or of the correct peer itself, so its entries
   * must be committed.
   */
  @Override
  public void sent(Node<?> from, Envelope out) {
    if (out.message() instanceof Message.Fetch fetch
        && from.correct()
        && history.receivers().get(out.peer().replica()).correct()) {
      require(
          fetch.last() <= history.log().committed(),
          "%s asks %s for entries up to %d, which were never committed",
          from.peer(),
          out.peer(),
          fetch.last());
    }
  }

  @Override
  public void finish() {
    // After a clock jump, a sender believes that receivers have been stalled for that long.
    boolean jumps =
        history.scenario().faults().stream().anyMatch(f -> f instanceof Fault.ClockJump);
    if (!history.is(Profile.NETWORK)
        || jumps
        || history.options().retentionBytes() < history.log().sizeBytes()) {
      return;
    }
    for (SenderNode sender : history.senders()) {
      long helped = sender.protocol().counters().entriesFromHistory();
      require(
          helped == 0,
          "%s had to help with %d entries that every receiver could fetch from a peer",
          sender.peer(),
          helped);
    }
  }
}
