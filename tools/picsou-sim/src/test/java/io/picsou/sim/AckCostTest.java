package io.picsou.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.NetworkOptions;
import io.picsou.sim.node.NodeContext;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import io.picsou.sim.scenario.Setup;
import io.picsou.sim.scenario.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the acknowledgment traffic under a heavy load. A receiver sends each sender eight
 * acknowledgments per send window, but at most one per interval in total. Its cost therefore grows
 * with the cluster size only up to that limit.
 */
@Tag("slow")
class AckCostTest {
  private static final long MILLIS = 1_000_000;
  private static final int ENTRIES = 4_000;

  @Test
  void aReceiverPaysPerSenderUntilTheIntervalLimitsItsAcknowledgments() {
    Map<Integer, Double> bytesPerEntry = new TreeMap<>();
    for (int n : new int[] {4, 7, 10, 13, 16, 19}) {
      Outcome outcome = Simulation.run(steadyLoad(n));
      assertThat(outcome.violation()).isNull();
      bytesPerEntry.put(n, (double) outcome.totals().ackBytes() / ENTRIES / n);
    }

    double perSender = bytesPerEntry.get(4) / 4;
    double limit = bytesPerEntry.get(10);
    assertThat(bytesPerEntry)
        .as("bytes per entry and receiver by n: %s", bytesPerEntry)
        .allSatisfy((n, bytes) ->
            assertThat(bytes).isCloseTo(Math.min(n * perSender, limit), withinPercentage(10)));
    assertThat(4 * perSender).isLessThan(limit / 2);
  }

  /**
   * 4000 entries a second for a second, in lots of 40, with jitter. That is enough data for the
   * full rate of acknowledgments from ten senders on.
   */
  private static Scenario steadyLoad(int n) {
    List<Workload.Burst> bursts =
        IntStream.range(0, 100)
            .mapToObj(i -> new Workload.Burst(i * 10L * MILLIS, ENTRIES / 100))
            .toList();
    Setup setup =
        new Setup(
            Strategy.PICSOU,
            new Link("link", cluster("A", n), cluster("B", n)),
            options(),
            network(),
            new NodeContext.Options(MILLIS, MILLIS, 100 * MILLIS, 2_000, 64, 0),
            false);
    Workload workload = new Workload(bursts, 40_000, 40_000);
    return new Scenario(1, Profile.CALM, setup, workload, List.of(), 1_000 * MILLIS);
  }

  private static LinkOptions options() {
    return new LinkOptions(
        8,
        512 << 10,
        256,
        LinkOptions.Acks.DURABLE,
        32 << 20,
        64 << 20,
        32 << 20,
        Duration.ofMillis(2),
        Duration.ofMillis(40),
        Duration.ofSeconds(1));
  }

  private static NetworkOptions network() {
    return new NetworkOptions(
        new NetworkOptions.Rates(NetworkOptions.UNLIMITED, NetworkOptions.UNLIMITED, 1 << 24),
        new NetworkOptions.Delays(MILLIS / 5, 5 * MILLIS, MILLIS, true),
        NetworkOptions.Chances.FAIR,
        new NetworkOptions.Cpu(1_000, 1));
  }

  private static Cluster cluster(String id, int size) {
    List<Replica> replicas = IntStream.range(0, size).mapToObj(i -> new Replica(i, "", 1)).toList();
    return new Cluster(id, 0, replicas, Thresholds.byzantine(size));
  }
}
