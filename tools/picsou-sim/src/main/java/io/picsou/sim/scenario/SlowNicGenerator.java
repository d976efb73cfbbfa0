package io.picsou.sim.scenario;

import static io.picsou.sim.scenario.SeededRandom.MICROS;
import static io.picsou.sim.scenario.SeededRandom.MILLIS;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.byzantine.ReceiverBehavior;
import io.picsou.sim.net.NetworkOptions;
import io.picsou.sim.net.NetworkOptions.Chances;
import io.picsou.sim.net.NetworkOptions.Cpu;
import io.picsou.sim.net.NetworkOptions.Delays;
import io.picsou.sim.net.NetworkOptions.Rates;
import io.picsou.sim.node.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates the histories of {@link Profile#SLOW_NICS}. */
final class SlowNicGenerator {
  private static final long SECOND = 1_000 * MILLIS;
  private static final long MEGABIT = 1_000_000;
  private static final int MAX_REPLICAS = 7;

  /** The log takes at least five seconds, which is enough for long queues to form. */
  private static final int LOG_BYTES = 24 << 20;

  private final SeededRandom random;
  private final List<Fault> faults = new ArrayList<>();

  SlowNicGenerator(SeededRandom random) {
    this.random = random;
  }

  Scenario scenario(long seed) {
    ClusterGenerator clusters = new ClusterGenerator(random);
    Cluster senders = clusters.cluster("A", random.between(1, MAX_REPLICAS));
    Cluster receivers = clusters.cluster("B", random.between(2, MAX_REPLICAS));
    Link link = new Link("link", senders, receivers);
    long bits = random.oneOf(10, 20, 40) * MEGABIT;
    long duration = 8L * LOG_BYTES * SECOND / bits;
    if (!link.toleratesByzantine() && random.chance(0.3)) {
      faults.add(new Fault.QuorumOfOne(senders.size()));
    }
    addFault(link, bits, duration);
    NetworkOptions network =
        new NetworkOptions(
            new Rates(bits, NetworkOptions.UNLIMITED, Long.MAX_VALUE),
            new Delays(200 * MICROS, random.oneOf(1, 1, 30, 100) * MILLIS, 100 * MICROS, false),
            Chances.FAIR,
            new Cpu(MICROS, 1));
    Workload workload = workload(duration);
    int runLength = Math.max(1, (1 << random.between(16, 20)) / workload.maxBytes());
    NodeContext.Options nodes =
        new NodeContext.Options(
            5 * MILLIS, random.between(1, 50) * MILLIS, SECOND, 1 << 20, runLength, 100);
    Setup setup = new Setup(Strategy.PICSOU, link, LinkOptions.defaults(), network, nodes, false);
    return new Scenario(seed, Profile.SLOW_NICS, setup, workload, faults, duration);
  }

  private void addFault(Link link, long bits, long duration) {
    Peer sender = Peer.sender(random.between(0, link.sending().size() - 1));
    Peer receiver = Peer.receiver(random.between(0, link.receiving().size() - 1));
    long at = random.between(0, duration / 2);
    long until = random.between(at, duration);
    if (link.receiving().stake(receiver.replica()) < link.receiving().honestStake()) {
      // These queues are unbounded, so the responses to a flood of fetches would never end.
      List<ReceiverBehavior> behaviors =
          Stream.of(ReceiverBehavior.values())
              .filter(each -> each != ReceiverBehavior.FETCH_FLOOD)
              .toList();
      faults.add(new Fault.ByzantineReceiver(receiver, random.oneOf(behaviors)));
      return;
    }
    switch (random.between(0, 5)) {
      case 0 -> faults.add(new Fault.SlowNic(receiver, bits / 2));
      case 1 -> faults.add(new Fault.Crash(sender, at, until, true));
      case 2 -> faults.add(new Fault.Crash(receiver, at, until, true));
      case 3 -> faults.add(new Fault.Rollback(receiver, at, until, random.between(0, 99)));
      default -> {}
    }
  }

  /** The log is a backlog, a few bursts, or a steady load. */
  private Workload workload(long duration) {
    int maxBytes = random.oneOf(1_000, 10_000, 100_000);
    int minBytes = random.chance(0.3) ? 1_000 : maxBytes;
    int entries = 2 * LOG_BYTES / (minBytes + maxBytes);
    int bursts = random.oneOf(1, 1, 4, 100);
    return new Workload(
        IntStream.range(0, bursts)
            .mapToObj(i -> new Workload.Burst(i * duration / bursts, entries / bursts))
            .toList(),
        minBytes,
        maxBytes);
  }
}
