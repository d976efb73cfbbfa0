package io.picsou.sim.check;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Side;
import io.picsou.sim.node.Node;
import io.picsou.sim.scenario.Profile;

/**
 * Checks the traffic of a history without faults. Each entry must be copied as often as
 * docs/protocol.md, section 11, specifies for the strategy. Acknowledgments to senders must be
 * paced by time, regardless of the cluster size.
 */
final class CostChecker extends Checker {
  private final long[] acks;
  private final long[] probes;
  private long across;
  private long local;

  CostChecker(History history) {
    super(history);
    this.acks = new long[history.scenario().size(Side.RECEIVING)];
    this.probes = new long[acks.length];
  }

  @Override
  public void sent(Node<?> from, Envelope out) {
    if (out.message() instanceof Message.Data data) {
      across += data.frame().count();
    } else if (out.message() instanceof Message.Forward forward) {
      local += forward.frame().count();
    } else if (out.message() instanceof Message.Acknowledge && out.peer().side() == Side.SENDING) {
      acks[from.peer().replica()]++;
    }
  }

  @Override
  public void received(Node<?> at, Envelope in) {
    if (in.message() instanceof Message.Probe) {
      probes[at.peer().replica()]++;
    }
  }

  @Override
  public void finish() {
    if (!history.is(Profile.CALM)) {
      return;
    }
    ExpectedCopies expected =
        ExpectedCopies.of(history.strategy(), history.scenario().setup().link());
    long entries = history.log().end();
    require(
        across >= entries * expected.minAcross() && across <= entries * expected.maxAcross(),
        "%d copies of %d entries crossed, %s each are due",
        across,
        entries,
        expected);
    require(
        local >= entries * expected.minLocal() && local <= entries * expected.maxLocal(),
        "%d local copies of %d entries, %s each are due",
        local,
        entries,
        expected);
    long interval = history.options().ackInterval().toNanos();
    double elapsed = 1.02 * history.events().nowNanos();
    for (int i = 0; i < acks.length; i++) {
      long maxAcks = (long) (elapsed / interval) + probes[i] + 2;
      require(acks[i] <= maxAcks, "receiver %d sent %d acks instead of %d", i, acks[i], maxAcks);
    }
  }
}
