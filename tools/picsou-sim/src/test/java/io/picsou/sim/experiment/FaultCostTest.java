package io.picsou.sim.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.sim.byzantine.ReceiverBehavior;
import io.picsou.sim.byzantine.SenderBehavior;
import io.picsou.sim.experiment.FaultCost.Mode;
import io.picsou.sim.experiment.FaultCost.Setup;
import io.picsou.sim.net.Impairment;
import io.picsou.sim.net.Impairment.Kind;
import io.picsou.sim.scenario.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a dead replica costs little more than its paths, and a faulty one little more than a
 * dead one. Two cases miss that bound, and docs/guarantees.md describes them: a sender at half
 * speed among 19, and a receiver that omits forwards on a very fast link.
 */
class FaultCostTest {
  static final double MIN_UTILIZATION = 0.85;
  static final double MIN_SHARE_OF_CRASH = 0.75;

  /** A late replica may add its delay, and an omission a timeout, but no backlog may build up. */
  static final double MAX_ADDED_SECONDS = 1;

  // The send window holds several seconds of each link's capacity, so the network is the limit.
  private static final Setup THREE = new Setup(3, Mode.CRASH, 4_000, 60, 1_000, false);
  private static final Setup FOUR = new Setup(4, Mode.VOUCHING, 2_000, 60, 1_000, false);
  private static final Setup MIXED = new Setup(4, Mode.VOUCHING, 2_000, 60, 1_000, true);
  private static final Setup SEVEN = new Setup(7, Mode.CRASH, 1_000, 60, 1_000, false);
  private static final Setup SEVEN_VOUCHING = new Setup(7, Mode.VOUCHING, 1_000, 60, 1_000, false);
  private static final Setup NINETEEN = new Setup(19, Mode.CRASH, 250, 60, 1_000, false);
  private static final Setup NINETEEN_VOUCHING =
      new Setup(19, Mode.VOUCHING, 250, 60, 1_000, false);

  /** On this link, a short delay is enough to fill the send window. */
  private static final Setup FAST = new Setup(4, Mode.PROOFS, 100_000, 20, 10_000, false);

  @ParameterizedTest
  @MethodSource("fewCrashes")
  @Tag("slow")
  @Tag("ci")
  void crashesLeaveTheRemainingCapacityInUse(FaultCost cost) throws InterruptedException {
    assertThat(cost.utilization()).as("%s", cost).isGreaterThanOrEqualTo(MIN_UTILIZATION);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("moreCrashes")
  void crashesLeaveTheCapacityOfLargerClustersInUse(FaultCost cost) throws InterruptedException {
    crashesLeaveTheRemainingCapacityInUse(cost);
  }

  @ParameterizedTest
  @MethodSource("fewBehaviors")
  @Tag("slow")
  @Tag("ci")
  void aFaultyReplicaCostsLittleMoreThanADeadOne(FaultCost cost) throws InterruptedException {
    assertThat(cost.utilization())
        .as("%s", cost)
        .isPositive()
        .isGreaterThanOrEqualTo(MIN_SHARE_OF_CRASH * cost.ifDead().utilization());
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("moreBehaviors")
  void noBehaviorCostsMuchMoreThanACrash(FaultCost cost) throws InterruptedException {
    aFaultyReplicaCostsLittleMoreThanADeadOne(cost);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("latencies")
  void aFaultyReplicaAddsLittleLatency(FaultCost cost) throws InterruptedException {
    assertThat(cost.latencySeconds())
        .as("%s", cost)
        .isPositive()
        .isLessThanOrEqualTo(cost.ifDead().latencySeconds() + MAX_ADDED_SECONDS);
  }

  static Stream<FaultCost> fewCrashes() {
    return crashes(THREE);
  }

  static Stream<FaultCost> moreCrashes() {
    return Stream.concat(
        Stream.of(FOUR, MIXED, SEVEN).flatMap(FaultCostTest::crashes),
        Stream.of(
            crashes(SEVEN_VOUCHING, 2, 1, Side.SENDING),
            crashes(SEVEN_VOUCHING, 2, 3, Side.values()),
            crashes(NINETEEN, 9, 1, Side.SENDING),
            crashes(NINETEEN, 9, 2, Side.RECEIVING),
            crashes(NINETEEN_VOUCHING, 6, 1, Side.values())));
  }

  static Stream<FaultCost> fewBehaviors() {
    return typical(THREE);
  }

  static Stream<FaultCost> moreBehaviors() {
    return Stream.of(
            impairments(THREE),
            impairments(FOUR),
            byzantine(FOUR),
            typical(SEVEN),
            Stream.of(
                impaired(FAST, Side.SENDING, Kind.MOSTLY_LATE, 150),
                impaired(FAST, Side.SENDING, Kind.SLOW, 50),
                impaired(FAST, Side.SENDING, Kind.TRICKLE, 0),
                impaired(FAST, Side.RECEIVING, Kind.CUT, 0),
                impaired(MIXED, Side.SENDING, Kind.OMIT, 50),
                impaired(MIXED, Side.RECEIVING, Kind.CUT, 0)))
        .flatMap(cases -> cases);
  }

  static Stream<FaultCost> latencies() {
    return Stream.concat(typical(THREE), Stream.of(impaired(FOUR, Side.RECEIVING, Kind.CUT, 0)));
  }

  /** As many replicas as u allows crash, adjacent or spread, on either side or on both. */
  static Stream<FaultCost> crashes(Setup setup) {
    int u = (int) setup.cluster("A").thresholds().u();
    return (u == 1 ? Stream.of(1) : Stream.of(1, setup.replicas() / u))
        .flatMap(step ->
            Stream.of(
                crashes(setup, u, step, Side.SENDING),
                crashes(setup, u, step, Side.RECEIVING),
                crashes(setup, u, step, Side.values())));
  }

  static FaultCost crashes(Setup setup, int count, int step, Side... sides) {
    List<Peer> dead =
        Stream.of(sides)
            .flatMap(side -> IntStream.range(0, count).mapToObj(i -> new Peer(side, 1 + i * step)))
            .toList();
    String name =
        "%s %s dead %s".formatted(count, step == 1 ? "adjacent" : "spread", List.of(sides));
    return FaultCost.ofCrashes(setup, name, dead);
  }

  private static Stream<FaultCost> typical(Setup setup) {
    return Stream.of(
        impaired(setup, Side.SENDING, Kind.MOSTLY_LATE, 150),
        impaired(setup, Side.SENDING, Kind.SLOW, 50),
        impaired(setup, Side.SENDING, Kind.TRICKLE, 0),
        impaired(setup, Side.RECEIVING, Kind.OMIT, 50),
        impaired(setup, Side.RECEIVING, Kind.CUT, 0));
  }

  static Stream<FaultCost> impairments(Setup setup) {
    List<FaultCost> cases = new ArrayList<>();
    for (Side side : Side.values()) {
      for (Kind kind : Kind.values()) {
        IntStream strengths =
            switch (kind) {
              case LATE -> IntStream.of(150, 600, 3_000);
              case MOSTLY_LATE, LATE_CONTROL -> IntStream.of(600);
              case OMIT -> IntStream.of(5, 50, 100);
              case OMIT_CONTROL -> IntStream.of(100);
              case SLOW -> IntStream.of(5, 30, 50, 70);
              case ONE_RECEIVER, FIRST_ENTRY, TRICKLE -> IntStream.of(0);
              case CUT -> side == Side.RECEIVING ? IntStream.of(0) : IntStream.empty();
              case DEAD -> IntStream.empty();
            };
        strengths.forEach(strength -> cases.add(impaired(setup, side, kind, strength)));
      }
    }
    return cases.stream();
  }

  /** The transport drops corrupt frames, so those behaviors are covered as omissions. */
  static Stream<FaultCost> byzantine(Setup setup) {
    return Stream.<Fault>concat(
            Stream.of(SenderBehavior.values())
                .filter(behavior -> behavior != SenderBehavior.CORRUPT)
                .map(behavior -> new Fault.ByzantineSender(Peer.sender(1), behavior)),
            Stream.of(ReceiverBehavior.values())
                .filter(behavior -> behavior != ReceiverBehavior.CORRUPT_FORWARD)
                .map(behavior -> new Fault.ByzantineReceiver(Peer.receiver(1), behavior)))
        .map(fault -> new FaultCost(setup, fault.kind(), List.of(fault)));
  }

  private static FaultCost impaired(Setup setup, Side side, Kind kind, int strength) {
    Impairment impairment = new Impairment(kind, strength);
    String name = (side == Side.SENDING ? "sender " : "receiver ") + impairment;
    return new FaultCost(setup, name, List.of(FaultCost.impaired(new Peer(side, 1), impairment)));
  }
}
