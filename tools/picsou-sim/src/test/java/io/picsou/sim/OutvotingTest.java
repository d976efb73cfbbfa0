package io.picsou.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.byzantine.SenderBehavior;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Explores links whose senders have only the stake of u + r + 1, such as three senders that outvote
 * one. The histories have crashes, rollbacks, reconfigurations, and logs with gaps and deleted
 * beginnings, which make receivers skip. {@code picsou.histories} sets their number.
 */
@Tag("slow")
@Tag("ci")
@Tag("seeded")
class OutvotingTest {
  private static final Campaign CAMPAIGN =
      new Campaign(
          List.of(Strategy.PICSOU),
          List.of(Profile.CALM, Profile.RESTARTS, Profile.EPOCHS, Profile.STORM));
  private static final Campaign GAPS =
      new Campaign(List.of(Strategy.PICSOU), List.of(Profile.GAPS));

  private static final List<SenderBehavior> BEHAVIORS =
      List.of(
          SenderBehavior.OTHER_LOG,
          SenderBehavior.OTHER_LOG,
          SenderBehavior.WRONG_PAYLOAD,
          SenderBehavior.WRONG_SEQUENCE,
          SenderBehavior.FALSE_VOUCHES,
          SenderBehavior.FALSE_GAPS,
          SenderBehavior.NO_GAPS,
          SenderBehavior.SILENCE);

  @Test
  void receiversDeliverTheLogOfTheMajority() {
    explore(CAMPAIGN, OutvotingTest::withFaultySenders);
  }

  @Test
  void receiversSkipTheGapsAndTrimmedEntriesOfAllLogsDespiteFaultySenders() {
    explore(GAPS, scenario -> withFaultySenders(withEqualLogs(scenario)));
  }

  /** If senders were also faulty, a skip could wait for them (docs/protocol.md, section 13). */
  @Test
  void receiversSkipOnlyWhatTheMajorityCannotSupply() {
    explore(
        GAPS,
        scenario ->
            scenario.with(
                scenario.faults().stream()
                    .filter(fault -> !fault.permanent() || !hitsSender(fault))
                    .toList()));
  }

  private static boolean hitsSender(Fault fault) {
    return fault.victims().stream().anyMatch(peer -> peer.side() == Side.SENDING);
  }

  private static void explore(Campaign campaign, UnaryOperator<Scenario> faults) {
    LongStream.iterate(Long.getLong("picsou.first", 1), seed -> seed + 1)
        .mapToObj(campaign::scenario)
        .filter(scenario -> !scenario.setup().proofs())
        .map(OutvotingTest::withFewestSenders)
        .filter(scenario -> !scenario.cluster(Side.SENDING).hasQuorumStake())
        .map(faults)
        .limit(Integer.getInteger("picsou.histories", 20))
        .forEach(scenario ->
            assertThat(Simulation.run(scenario).violation()).as(scenario::describe).isNull());
  }

  /** Gives all senders the gaps of the first one, and trims their logs in every second history. */
  private static Scenario withEqualLogs(Scenario scenario) {
    List<Peer> senders =
        IntStream.range(0, scenario.size(Side.SENDING)).mapToObj(Peer::sender).toList();
    List<Fault> faults = new ArrayList<>();
    for (Fault fault : scenario.faults()) {
      if (fault instanceof Fault.Gap gap && gap.peer().replica() == 0) {
        senders.forEach(each -> faults.add(new Fault.Gap(each, gap.first(), gap.last())));
      } else if (!(fault instanceof Fault.Gap || fault instanceof Fault.Expiry)) {
        faults.add(fault);
      }
    }
    if (scenario.seed() % 2 == 0) {
      long trimmed = scenario.workload().snapshotInterval();
      senders.forEach(each -> faults.add(new Fault.Gap(each, 1, trimmed)));
    }
    return scenario.with(faults);
  }

  /** Raises r to the u of the crash thresholds, in every configuration. */
  private static Scenario withFewestSenders(Scenario scenario) {
    List<Fault> faults =
        scenario.faults().stream()
            .map(fault ->
                fault instanceof Fault.Reconfiguration change
                    ? new Fault.Reconfiguration(
                        change.atNanos(),
                        change.spreadNanos(),
                        voting(change.next()),
                        change.restarts())
                    : fault)
            .toList();
    return scenario.with(scenario.setup().with(voting(scenario.setup().link()))).with(faults);
  }

  private static Link voting(Link link) {
    Cluster senders = link.sending();
    long minority = Thresholds.crash(senders.totalStake()).u();
    Thresholds thresholds = new Thresholds(minority, minority);
    return new Link(
        link.id(),
        new Cluster(senders.id(), senders.epoch(), senders.replicas(), thresholds),
        link.receiving());
  }

  /** Adds as many Byzantine or dead senders as the thresholds allow. */
  private static Scenario withFaultySenders(Scenario scenario) {
    if (scenario.profile() == Profile.CALM) {
      return scenario;
    }
    SplittableRandom random = new SplittableRandom(scenario.seed());
    int senders = scenario.size(Side.SENDING);
    int first = random.nextInt(senders);
    Scenario faulty = scenario;
    for (int i = 0; i < senders; i++) {
      Peer sender = Peer.sender((first + i) % senders);
      Fault fault =
          random.nextInt(5) == 0
              ? new Fault.Crash(sender, random.nextLong(scenario.healAtNanos()), Fault.NEVER, true)
              : new Fault.ByzantineSender(sender, BEHAVIORS.get(random.nextInt(BEHAVIORS.size())));
      Scenario next =
          faulty.with(Stream.concat(faulty.faults().stream(), Stream.of(fault)).toList());
      if (faulty.correct(sender) && next.withinThresholds()) {
        faulty = next;
      }
    }
    return faulty;
  }
}
