package io.picsou.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.check.History;
import io.picsou.sim.net.NetworkOptions;
import io.picsou.sim.node.NodeContext;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import io.picsou.sim.scenario.Setup;
import io.picsou.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Commits entries at a constant rate, and samples how far each receiver lags. The link has its
 * default settings, a round trip of 60 ms, and paths with 9 MB/s in total.
 */
final class SteadyLoad {

  static final double CAPACITY_BYTES = 9e6;
  static final long SECOND = 1_000_000_000;
  private static final long MILLIS = 1_000_000;
  private static final int STEPS_PER_SECOND = 10;
  private static final long STEP_NANOS = SECOND / STEPS_PER_SECOND;

  /** A receiver has caught up if it trails the fastest one by less than this many seconds. */
  private static final double CURRENT_SECONDS = 1;

  private final Link link;
  private final double load;
  private final int seconds;
  private final List<Fault> faults = new ArrayList<>();
  private LinkOptions options = LinkOptions.defaults();
  private int entryBytes = 10_000;
  private long syncNanos = 10 * MILLIS;
  private long nicBits = NetworkOptions.UNLIMITED;

  /** The lag of each receiver in seconds, at each step. */
  private final List<double[]> lags = new ArrayList<>();

  private Outcome outcome;

  /**
   * @param load the fraction of the capacity that new entries need
   */
  SteadyLoad(int senders, int receivers, boolean byzantine, double load, int seconds) {
    this.link =
        new Link("link", cluster("A", senders, byzantine), cluster("B", receivers, byzantine));
    this.load = load;
    this.seconds = seconds;
  }

  private static Cluster cluster(String id, int size, boolean byzantine) {
    List<Replica> members = IntStream.range(0, size).mapToObj(i -> new Replica(i, "", 1)).toList();
    return new Cluster(
        id, 0, members, byzantine ? Thresholds.byzantine(size) : Thresholds.crash(size));
  }

  SteadyLoad entryBytes(int bytes) {
    entryBytes = bytes;
    return this;
  }

  /** Shrinks the windows and the retention buffer, so that a shorter log fills them. */
  SteadyLoad buffersDividedBy(int divisor) {
    options =
        new LinkOptions(
            options.stripe(),
            options.stripeBytes() / divisor,
            options.phi(),
            options.acks(),
            options.sendWindowBytes() / divisor,
            options.receiveWindowBytes() / divisor,
            options.retentionBytes() / divisor,
            options.ackInterval(),
            options.minReorderWindow(),
            options.maxReorderWindow());
    return this;
  }

  /** Sets the longest time until a delivered entry is durable. */
  SteadyLoad syncSeconds(int longest) {
    syncNanos = longest * SECOND;
    return this;
  }

  /** Limits the bandwidth by each replica's NIC instead of by the paths. */
  SteadyLoad nicBits(long bits) {
    nicBits = bits;
    return this;
  }

  SteadyLoad with(Fault fault) {
    faults.add(fault);
    return this;
  }

  SteadyLoad down(Peer replica, int fromSecond, int toSecond) {
    return with(new Fault.Crash(replica, fromSecond * SECOND, toSecond * SECOND, true));
  }

  /** Runs the history, which must violate no invariant. */
  SteadyLoad run() {
    long pairBits = (long) (8 * CAPACITY_BYTES / link.sending().size() / link.receiving().size());
    NetworkOptions network =
        new NetworkOptions(
            new NetworkOptions.Rates(nicBits, pairBits, 1 << 26),
            new NetworkOptions.Delays(MILLIS / 5, 30 * MILLIS, MILLIS, false),
            NetworkOptions.Chances.FAIR,
            new NetworkOptions.Cpu(1_000, 1));
    int runLength = Math.max(1, (256 << 10) / entryBytes);
    NodeContext.Options nodes =
        new NodeContext.Options(5 * MILLIS, syncNanos, SECOND, 1 << 20, runLength, 0);
    Setup setup = new Setup(Strategy.PICSOU, link, options, network, nodes, false);
    List<Workload.Burst> bursts =
        IntStream.range(0, seconds * STEPS_PER_SECOND)
            .mapToObj(step ->
                new Workload.Burst(step * STEP_NANOS, committed(step + 1) - committed(step)))
            .toList();
    Workload workload = new Workload(bursts, entryBytes, entryBytes);
    Profile profile = nicBits == NetworkOptions.UNLIMITED ? Profile.SLOW_LINES : Profile.SLOW_NICS;
    outcome =
        Simulation.run(
            new Scenario(1, profile, setup, workload, faults, seconds * SECOND),
            history ->
                bursts.forEach(
                    burst -> history.events().at(burst.atNanos(), () -> sample(history))));
    assertThat(outcome.violation()).isNull();
    return this;
  }

  private double entriesPerSecond() {
    return load * CAPACITY_BYTES / (entryBytes + EntryCodec.OVERHEAD_BYTES);
  }

  private int committed(int steps) {
    return (int) (steps * entriesPerSecond() / STEPS_PER_SECOND);
  }

  private void sample(History history) {
    lags.add(
        history.receivers().stream()
            .mapToLong(ReceiverNode::applied)
            .mapToDouble(applied -> (history.log().committed() - applied) / entriesPerSecond())
            .toArray());
  }

  /** Returns the second from which on no receiver trails the others. */
  double caughtUpAt() {
    int step = lags.size();
    while (step > 0 && spread(lags.get(step - 1)) < CURRENT_SECONDS) {
      step--;
    }
    return (double) step / STEPS_PER_SECOND;
  }

  private static double spread(double[] lags) {
    return Arrays.stream(lags).max().orElseThrow() - Arrays.stream(lags).min().orElseThrow();
  }

  /** Returns the highest lag of a receiver in seconds, from the given second on. */
  double peakLag(int receiver, int fromSecond) {
    return lags.stream()
        .skip((long) fromSecond * STEPS_PER_SECOND)
        .mapToDouble(each -> each[receiver])
        .max()
        .orElseThrow();
  }

  /** Returns the lag of a receiver in seconds. */
  double lagAt(int receiver, int second) {
    return lags.get(second * STEPS_PER_SECOND)[receiver];
  }

  /** Returns the rate at which a receiver has delivered entries, as a fraction of the load. */
  double speed(int receiver, int fromSecond, int toSecond) {
    return 1 - (lagAt(receiver, toSecond) - lagAt(receiver, fromSecond)) / (toSecond - fromSecond);
  }

  /** Returns the lowest {@link #speed} in any five seconds of a period. */
  double lowestSpeed(int receiver, int fromSecond, int toSecond) {
    return IntStream.rangeClosed(fromSecond, toSecond - 5)
        .mapToDouble(second -> speed(receiver, second, second + 5))
        .min()
        .orElseThrow();
  }

  /** Returns the entries that crossed in addition to one copy of each, in seconds of the load. */
  double extraSeconds() {
    return (outcome.totals().copies() - outcome.totals().entries()) / entriesPerSecond();
  }
}
