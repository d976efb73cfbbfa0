package io.picsou.sim.check;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.node.Node;
import io.picsou.sim.scenario.Profile;

/**
 * Checks that resends are bounded. Neither reordering nor false acknowledgments from a stake of r
 * may cause any resend. Dead or Byzantine replicas may cause only as many as it takes to pair a
 * correct sender with a correct receiver.
 */
final class ResendChecker extends Checker {
  private final int[] resends;
  private final long maxResends;

  /** A faulty receiver that claims to lack QUACKed entries also gets them through its peers. */
  private final boolean mayRelay;

  ResendChecker(History history) {
    super(history);
    this.resends = new int[(int) history.log().end() + 1];
    this.maxResends = maxResends();
    this.mayRelay =
        history.strategy() == Strategy.PICSOU
            && !history.receivers().stream().allMatch(Node::correct);
  }

  @Override
  public void sent(Node<?> from, Envelope out) {
    if (maxResends == Long.MAX_VALUE
        || !from.correct()
        || !(out.message() instanceof Message.Data data)
        || !data.resend()
        || !history.receivers().get(out.peer().replica()).correct()) {
      return;
    }
    Frame frame = data.frame();
    if (mayRelay && frame.last() <= data.quacked()) {
      return;
    }
    for (long k = frame.first(); k <= frame.last(); k++) {
      require(
          ++resends[(int) k] <= maxResends,
          "%s resends entry %d to %s: resend %d, at most %d are due",
          from.peer(),
          k,
          out.peer(),
          resends[(int) k],
          maxResends);
    }
  }

  private long maxResends() {
    boolean picsou = history.strategy() == Strategy.PICSOU;
    if (history.is(Profile.CALM) || (picsou && history.is(Profile.ACK_LIARS))) {
      return 0;
    }
    Link link = history.scenario().setup().link();
    return picsou && history.is(Profile.DEAD)
        ? link.sending().size() + link.receiving().size() - 1
        : Long.MAX_VALUE;
  }
}
