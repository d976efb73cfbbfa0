package io.picsou.sim.scenario;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.sim.byzantine.BehaviorKind;
import io.picsou.sim.byzantine.ReceiverBehavior;
import io.picsou.sim.byzantine.SenderBehavior;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates random faults: permanent ones up to a stake of u, Byzantine ones up to a stake of r,
 * and any number of transient ones.
 */
final class FaultGenerator {
  private final SeededRandom random;
  private final long healAtNanos;
  private final boolean proofs;
  private final List<Fault> faults = new ArrayList<>();

  /**
   * @param proofs whether entries have commit proofs
   */
  FaultGenerator(SeededRandom random, long healAtNanos, boolean proofs) {
    this.random = random;
    this.proofs = proofs;
    this.healAtNanos = healAtNanos;
  }

  List<Fault> faults() {
    return faults;
  }

  /** Adds as many receivers with false acknowledgments as r allows. */
  void byzantineAcks(Cluster receivers) {
    long left = receivers.thresholds().r();
    for (int replica : random.shuffled(receivers.size())) {
      if (receivers.stake(replica) <= left) {
        left -= receivers.stake(replica);
        faults.add(
            new Fault.ByzantineReceiver(
                Peer.receiver(replica), receiverBehavior(BehaviorKind.ACKS)));
      }
    }
  }

  /**
   * Adds permanently failed and Byzantine replicas, up to about as many as u and r allow in every
   * configuration.
   *
   * @param configurations the cluster's configurations, in order
   */
  void permanent(Side side, List<Cluster> configurations, boolean fromTheStart) {
    FaultBudget failing = new FaultBudget(configurations, Thresholds::u);
    FaultBudget byzantine = new FaultBudget(configurations, Thresholds::r);
    int size = configurations.stream().mapToInt(Cluster::size).max().orElseThrow();
    for (int replica : random.shuffled(size)) {
      if (!failing.allows(replica) || random.chance(0.1)) {
        continue;
      }
      failing.charge(replica);
      Peer peer = new Peer(side, replica);
      if (byzantine.allows(replica) && random.chance(0.8)) {
        byzantine.charge(replica);
        faults.add(byzantineFault(peer));
      } else {
        faults.add(permanentFailure(peer, fromTheStart, configurations.size() > 1));
      }
    }
  }

  /** Adds crashes with restarts, either separately or all at once. */
  void restarts(Side side, Cluster cluster) {
    long together = time();
    boolean atOnce = random.chance(0.3);
    for (int i = random.between(1, 2 * cluster.size()); i > 0; i--) {
      Peer peer = any(side, cluster);
      long at = atOnce ? together : time();
      long back = end(at, 400);
      faults.add(new Fault.Crash(peer, at, back, random.chance(0.7)));
    }
  }

  /** Changes the behavior of some Byzantine receivers to repeated rollbacks. */
  List<Fault> withRepeatedRollbacks(List<Fault> generated) {
    return generated.stream()
        .map(fault ->
            fault instanceof Fault.ByzantineReceiver byzantine && random.chance(0.25)
                ? new Fault.ByzantineReceiver(byzantine.peer(), ReceiverBehavior.ROLL_BACK)
                : fault)
        .toList();
  }

  /** Changes most Byzantine omissions into forgeries. */
  List<Fault> forging(List<Fault> generated) {
    return generated.stream().map(fault -> random.chance(0.8) ? forging(fault) : fault).toList();
  }

  /** Half of the senders vouch for what they forge. */
  private Fault forging(Fault fault) {
    if (fault instanceof Fault.ByzantineSender byzantine
        && byzantine.behavior().kind() == BehaviorKind.OMISSIONS) {
      SenderBehavior any = random.oneOf(senderBehaviors(List.of(BehaviorKind.FORGERIES)));
      SenderBehavior vouched = random.oneOf(SenderBehavior.WRONG_PAYLOAD, SenderBehavior.OTHER_LOG);
      return new Fault.ByzantineSender(byzantine.peer(), random.chance(0.5) ? any : vouched);
    }
    if (fault instanceof Fault.ByzantineReceiver byzantine
        && byzantine.behavior().kind() == BehaviorKind.OMISSIONS) {
      return new Fault.ByzantineReceiver(
          byzantine.peer(), receiverBehavior(BehaviorKind.FORGERIES));
    }
    return fault;
  }

  private static List<SenderBehavior> senderBehaviors(List<BehaviorKind> kinds) {
    return Arrays.stream(SenderBehavior.values())
        .filter(each -> kinds.contains(each.kind()))
        .toList();
  }

  /** Adds rollbacks of one, several or all receivers. */
  void rollbacks(Cluster receivers) {
    int victims = random.oneOf(1, random.between(1, receivers.size()), receivers.size());
    boolean atOnce = random.chance(0.5);
    long together = time();
    for (int replica : random.shuffled(receivers.size()).subList(0, victims)) {
      long at = atOnce ? together : time();
      long back = end(at, 400);
      int kept = random.chance(0.3) ? 0 : random.between(0, 99);
      faults.add(new Fault.Rollback(Peer.receiver(replica), at, back, kept));
    }
  }

  /** Adds pauses, clock jumps and slow CPUs. */
  void slowdowns(Side side, Cluster cluster) {
    for (int i = random.between(0, cluster.size()); i > 0; i--) {
      Peer peer = any(side, cluster);
      long length = random.between(SeededRandom.MILLIS, 300 * SeededRandom.MILLIS);
      switch (random.between(0, 2)) {
        case 0 -> faults.add(new Fault.Pause(peer, time(), length));
        case 1 -> faults.add(new Fault.ClockJump(peer, time(), 10 * length));
        default -> faults.add(new Fault.SlowNode(peer, time(), random.between(2, 50)));
      }
    }
  }

  /** Adds temporary network partitions. */
  void partitions(Cluster senders, Cluster receivers) {
    for (int i = random.between(0, 4); i > 0; i--) {
      List<Peer> island = new ArrayList<>();
      for (Peer peer : all(senders, receivers)) {
        if (random.chance(0.3)) {
          island.add(peer);
        }
      }
      long at = time();
      long until = end(at, 500);
      int ways = random.between(0, 2);
      faults.add(new Fault.Partition(island, at, until, ways != 1, ways != 2));
    }
  }

  /**
   * Adds successive reconfigurations of both clusters.
   *
   * @param minReplicas the minimum size of a cluster
   * @return all configurations, including the first
   */
  List<Link> reconfigurations(Link link, int minReplicas) {
    List<Link> links = new ArrayList<>(List.of(link));
    ClusterGenerator clusters = new ClusterGenerator(random);
    Link last = link;
    int changes = random.between(1, 3);
    for (int i = 0; i < changes; i++) {
      long slot = healAtNanos / changes;
      long at = i * slot + random.between(0, slot / 2);
      Cluster sending = clusters.successor(last.sending(), minReplicas);
      last = new Link(link.id(), sending, clusters.successor(last.receiving(), minReplicas));
      links.add(last);
      faults.add(new Fault.Reconfiguration(at, random.between(0, slot / 2 - 1), last, false));
    }
    return links;
  }

  private Fault permanentFailure(Peer peer, boolean fromTheStart, boolean changes) {
    if (random.chance(0.2)) {
      return new Fault.StaleConfig(
          peer, changes ? random.oneOf(-1L, 0L, 1L) : random.oneOf(-1L, 1L));
    }
    long at = fromTheStart ? 0 : time();
    return new Fault.Crash(peer, at, Fault.NEVER, true);
  }

  private Fault byzantineFault(Peer peer) {
    if (peer.side() == Side.RECEIVING) {
      BehaviorKind kind = random.oneOf(usableKinds());
      return new Fault.ByzantineReceiver(peer, receiverBehavior(kind));
    }
    return new Fault.ByzantineSender(peer, random.oneOf(senderBehaviors(usableKinds())));
  }

  private ReceiverBehavior receiverBehavior(BehaviorKind kind) {
    return random.oneOf(
        Arrays.stream(ReceiverBehavior.values()).filter(each -> each.kind() == kind).toList());
  }

  private List<BehaviorKind> usableKinds() {
    return Stream.of(BehaviorKind.values())
        .filter(kind ->
            // Rollbacks and false gaps are generated separately.
            kind != BehaviorKind.ROLLBACKS && kind != BehaviorKind.GAPS)
        .filter(kind -> proofs || kind != BehaviorKind.FORGERIES)
        .toList();
  }

  private static List<Peer> all(Cluster senders, Cluster receivers) {
    List<Peer> all = new ArrayList<>();
    senders.replicas().forEach(replica -> all.add(Peer.sender(replica.id())));
    receivers.replicas().forEach(replica -> all.add(Peer.receiver(replica.id())));
    return all;
  }

  private Peer any(Side side, Cluster cluster) {
    return new Peer(side, random.between(0, cluster.size() - 1));
  }

  private long time() {
    return random.between(0, healAtNanos - 1);
  }

  /** Returns when a transient fault ends, which is never after the safety phase. */
  private long end(long atNanos, int maxMillis) {
    return Math.min(
        healAtNanos,
        atNanos + random.between(SeededRandom.MILLIS, maxMillis * SeededRandom.MILLIS));
  }
}
