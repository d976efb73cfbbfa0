package io.picsou.sim;

import static io.picsou.core.protocol.Peer.receiver;
import static io.picsou.sim.SteadyLoad.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.Impairment;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Explores links whose senders, or some of them, accept one receiver as a quorum. */
@Tag("slow")
@Tag("ci")
@Tag("seeded")
class QuorumOfOneTest {

  private static final Campaign CAMPAIGN =
      new Campaign(
          List.of(Strategy.PICSOU),
          List.of(Profile.CALM, Profile.RESTARTS, Profile.EPOCHS, Profile.GAPS, Profile.STORM));

  @Test
  void everyQuackedEntryIsDurableAndReachesTheLiveReceivers() {
    LongStream.iterate(Long.getLong("picsou.first", 1), seed -> seed + 1)
        .mapToObj(CAMPAIGN::scenario)
        .filter(scenario -> scenario.links().stream().noneMatch(Link::toleratesByzantine))
        .filter(scenario -> scenario.setup().options().acks() == LinkOptions.Acks.DURABLE)
        .limit(Integer.getInteger("picsou.histories", 60))
        .map(QuorumOfOneTest::withQuorumOfOne)
        .forEach(scenario ->
            assertThat(Simulation.run(scenario).violation()).as(scenario::describe).isNull());
  }

  /**
   * Either the link is mixed, or all senders have the quorum, and only one receiver may survive.
   */
  private static Scenario withQuorumOfOne(Scenario scenario) {
    SplittableRandom random = new SplittableRandom(scenario.seed());
    List<Fault> faults = new ArrayList<>(scenario.faults());
    int senders = scenario.size(Side.SENDING);
    boolean mixed = random.nextInt(3) == 0;
    faults.add(new Fault.QuorumOfOne(mixed ? 1 + random.nextInt(senders) : senders));
    if (!mixed && scenario.profile() == Profile.RESTARTS) {
      for (int id = 1; id < scenario.size(Side.RECEIVING); id++) {
        faults.add(
            new Fault.Crash(
                receiver(id), random.nextLong(scenario.healAtNanos()), Fault.NEVER, true));
      }
    }
    return scenario.with(faults);
  }

  @ParameterizedTest(name = "{0} senders, load {1}, second crash at {2} s")
  @CsvSource({"1, 0.01, 5", "3, 0.01, 5", "3, 0.01, 10", "3, 0.2, 5", "3, 0.2, 10"})
  void theLastReceiverHardlyPauses(int senders, double load, int second) {
    SteadyLoad link =
        new SteadyLoad(senders, 3, false, load, 42)
            .with(new Fault.QuorumOfOne(senders))
            .down(receiver(1), 5, 20)
            .down(receiver(2), second, 25)
            .run();

    assertThat(link.peakLag(0, 5)).as("seconds").isLessThan(2);
    assertThat(link.caughtUpAt()).isLessThan(40);
  }

  /** Senders may find a restarted receiver several seconds before its peers do. */
  @Test
  void aReceiverThatCannotForwardYetDoesNotHoldUpTheOthers() {
    Impairment cut = new Impairment(Impairment.Kind.CUT, 0);
    SteadyLoad link =
        new SteadyLoad(3, 3, false, 0.01, 25)
            .with(new Fault.QuorumOfOne(3))
            .down(receiver(2), 5, 10)
            .with(new Fault.Impaired(receiver(2), cut, 10 * SECOND, 15 * SECOND))
            .run();

    assertThat(link.peakLag(0, 5)).as("seconds").isLessThan(2);
  }

  @Test
  void silentReceiversCostAFewTimeouts() {
    SteadyLoad link =
        new SteadyLoad(3, 3, false, 0.01, 25)
            .with(new Fault.QuorumOfOne(3))
            .with(new Fault.Pause(receiver(1), 5 * SECOND, 15 * SECOND))
            .with(new Fault.Pause(receiver(2), 5 * SECOND, 15 * SECOND))
            .run();

    assertThat(link.peakLag(0, 5)).as("seconds").isLessThan(3);
  }
}
