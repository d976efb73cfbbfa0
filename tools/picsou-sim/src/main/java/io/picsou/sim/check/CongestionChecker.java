package io.picsou.sim.check;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.sim.node.Node;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;

/**
 * Checks that a slow line or NIC causes hardly any resends or fetches, because nothing is lost on
 * it. A slow path or sender may cost as many copies as a dead sender.
 */
final class CongestionChecker extends Checker {
  private static final double MAX_COPIES = 1.1;

  private long sentBytes;
  private long forwardedBytes;

  CongestionChecker(History history) {
    super(history);
  }

  @Override
  public void sent(Node<?> from, Envelope out) {
    if (out.message() instanceof Message.Data data) {
      sentBytes += data.frame().sizeBytes();
    } else if (out.message() instanceof Message.Forward forward) {
      forwardedBytes += forward.frame().sizeBytes();
    }
  }

  @Override
  public void finish() {
    if (!history.is(Profile.SLOW_LINES, Profile.SLOW_NICS)
        || history.scenario().faults().stream().anyMatch(CongestionChecker::losesEntries)) {
      return;
    }
    double allowed = MAX_COPIES;
    for (Fault fault : history.scenario().faults()) {
      if (fault instanceof Fault.SlowPath path) {
        allowed += shareOf(path.sender());
      } else if (fault instanceof Fault.SlowSender slow) {
        allowed += shareOf(slow.peer());
      }
    }
    long logBytes = history.log().sizeBytes();
    // In a short log, one stripe or entry alone can exceed the bound.
    long stripeBytes = Math.max(history.options().stripeBytes(), history.log().longestBytes());
    require(
        sentBytes <= allowed * logBytes + stripeBytes,
        "each entry crossed %.2f times although nothing was lost; %.2f are allowed",
        (double) sentBytes / logBytes,
        allowed);
    int peers = history.receivers().size() - 1;
    require(
        !history.is(Profile.SLOW_NICS)
            || forwardedBytes <= peers * (allowed * logBytes + stripeBytes),
        "each entry was forwarded %.2f times to each peer although nothing was lost",
        (double) forwardedBytes / peers / logBytes);
  }

  private double shareOf(Peer sender) {
    Cluster senders = history.scenario().cluster(Side.SENDING);
    return (double) senders.stake(sender.replica()) / senders.totalStake();
  }

  /** After these faults, entries may rightly cross again. */
  private static boolean losesEntries(Fault fault) {
    return fault instanceof Fault.Rollback
        || fault instanceof Fault.ByzantineReceiver
        || (fault instanceof Fault.Crash crash && !crash.permanent());
  }
}
