package io.picsou.sim.check;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.MultipathSender;
import io.picsou.core.protocol.Side;
import io.picsou.core.schedule.Stripes;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.node.Node;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Workload;

/**
 * Checks that without faults, each replica's share of the traffic equals its share of the stake.
 */
final class LoadChecker extends Checker {
  private final long[] sent;
  private final long[] received;

  /**
   * Entries leave their scheduled receiver if its path has no room, which starts at half a window.
   */
  private boolean pathWasFull;

  LoadChecker(History history) {
    super(history);
    this.sent = new long[history.scenario().size(Side.SENDING)];
    this.received = new long[history.scenario().size(Side.RECEIVING)];
  }

  @Override
  public void sent(Node<?> from, Envelope out) {
    if (out.message() instanceof Message.Data data) {
      sent[from.peer().replica()] += data.frame().count();
      received[out.peer().replica()] += data.frame().count();
      if (history.is(Profile.CALM) && from.protocol() instanceof MultipathSender sender) {
        pathWasFull |=
            sender.status(history.events().nowNanos()).paths().stream()
                .anyMatch(path -> path.inFlightBytes() >= path.windowBytes() / 2);
      }
    }
  }

  @Override
  public void finish() {
    if (history.is(Profile.CALM)) {
      check(Side.SENDING, sent);
      // In one-shot, each sender has a fixed receiver.
      if (history.strategy() == Strategy.PICSOU && !pathWasFull) {
        check(Side.RECEIVING, received);
      }
    }
  }

  /**
   * Returns the extra tolerance for entries of mixed sizes. Shares are equal only per stripe length
   * (docs/protocol.md, section 3), so the random order of sizes decides which replica sends an
   * entry. The tolerance is four standard deviations, with at most 0.5 per entry.
   */
  private double randomTolerance(long entries) {
    Stripes stripes = new Stripes(history.options().stripe(), history.options().stripeBytes());
    int overhead = EntryCodec.OVERHEAD_BYTES;
    Workload workload = history.scenario().workload();
    long probe = 1L << 40;
    boolean mixed =
        stripes.stripe(probe, overhead + workload.minBytes())
            != stripes.stripe(probe, (int) history.log().longestBytes());
    return mixed ? 2 * Math.sqrt((double) entries) : 0;
  }

  private void check(Side side, long[] loads) {
    Cluster cluster = history.scenario().cluster(side);
    long entries = history.log().end();
    // The tolerance also covers an incomplete round, and one percent.
    int round = history.options().stripe() * (sent.length + received.length);
    double tolerance = 0.01 * entries + round + randomTolerance(entries);
    for (int i = 0; i < loads.length; i++) {
      double share = (double) entries * cluster.stake(i) / cluster.totalStake();
      require(
          Math.abs(loads[i] - share) <= tolerance,
          "%s replica %d carried %d of %d entries, its share is %.1f",
          side,
          i,
          loads[i],
          entries,
          share);
    }
  }
}
