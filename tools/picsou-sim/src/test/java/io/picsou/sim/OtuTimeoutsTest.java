package io.picsou.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.NetworkOptions;
import io.picsou.sim.node.NodeContext;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import io.picsou.sim.scenario.Setup;
import io.picsou.sim.scenario.Workload;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that OTU fills a path between regions, on which one frame takes a second. Without resends,
 * two copies of each entry cross.
 */
@Tag("slow")
@Tag("ci")
class OtuTimeoutsTest {
  private static final long MILLIS = 1_000_000;
  private static final long SECOND = 1_000 * MILLIS;
  private static final int ENTRIES = 5_000;
  private static final int ENTRY_BYTES = 10_000;
  private static final int PATH_ENTRIES_PER_SECOND = 25;
  private static final Peer LEADER = Peer.sender(0);

  @Test
  void aSlowPeriodStartsNoChainOfResends() {
    assertFillsAPath(new Fault.SlowSender(LEADER, 10 * SECOND, 25 * SECOND, 400_000));
  }

  @Test
  void theSuccessorOfADeadLeaderFillsItsPath() {
    assertFillsAPath(new Fault.Crash(LEADER, 10 * SECOND, Fault.NEVER, true));
  }

  private static void assertFillsAPath(Fault fault) {
    long pathBits = 8L * ENTRY_BYTES * PATH_ENTRIES_PER_SECOND;
    NetworkOptions network =
        new NetworkOptions(
            new NetworkOptions.Rates(NetworkOptions.UNLIMITED, pathBits, 1 << 26),
            new NetworkOptions.Delays(MILLIS / 5, 30 * MILLIS, MILLIS, false),
            NetworkOptions.Chances.FAIR,
            new NetworkOptions.Cpu(1_000, 1));
    Setup setup =
        new Setup(
            Strategy.OTU,
            new Link("link", cluster("A"), cluster("B")),
            LinkOptions.defaults(),
            network,
            new NodeContext.Options(
                5 * MILLIS, 10 * MILLIS, SECOND, 1 << 20, PATH_ENTRIES_PER_SECOND, 0),
            false);
    Workload backlog =
        new Workload(List.of(new Workload.Burst(0, ENTRIES)), ENTRY_BYTES, ENTRY_BYTES);

    Outcome outcome =
        Simulation.run(
            new Scenario(1, Profile.SLOW_LINES, setup, backlog, List.of(fault), 150 * SECOND));

    double seconds = (outcome.totals().virtualNanos() - Simulation.QUIESCENCE_NANOS) / 1e9;
    assertThat(outcome.violation()).isNull();
    assertThat(ENTRIES / seconds).isGreaterThan(0.85 * PATH_ENTRIES_PER_SECOND);
    assertThat((double) outcome.totals().copies() / ENTRIES).isLessThan(2.5);
  }

  private static Cluster cluster(String id) {
    List<Replica> members = IntStream.range(0, 3).mapToObj(i -> new Replica(i, "", 1)).toList();
    return new Cluster(id, 0, members, Thresholds.crash(members.size()));
  }
}
