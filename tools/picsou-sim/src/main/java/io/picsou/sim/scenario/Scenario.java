package io.picsou.sim.scenario;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All inputs of a history. Equal scenarios produce identical events.
 *
 * @param seed seeds the random choices during the run
 * @param faults the faults, which begin before {@code healAtNanos}
 * @param healAtNanos the end of the safety phase. From then on the network is fair, and all
 *     transient faults are over.
 */
public record Scenario(
    long seed,
    Profile profile,
    Setup setup,
    Workload workload,
    List<Fault> faults,
    long healAtNanos) {
  public Scenario {
    faults = List.copyOf(faults);
  }

  /** The cluster on one side. */
  public Cluster cluster(Side side) {
    return side.of(setup.link());
  }

  /** The configurations of the link, one after the other. */
  public List<Link> links() {
    List<Link> links = new ArrayList<>(List.of(setup.link()));
    for (Fault fault : faults) {
      if (fault instanceof Fault.Reconfiguration change) {
        links.add(change.next());
      }
    }
    return links;
  }

  /** The configurations of the cluster on one side, one after the other. */
  public List<Cluster> clusters(Side side) {
    return links().stream().map(side::of).toList();
  }

  /** How many replicas a side ever has; some may join or leave on the way. */
  public int size(Side side) {
    return clusters(side).stream().mapToInt(Cluster::size).max().orElseThrow();
  }

  /** Returns whether a replica is neither Byzantine nor permanently failed. */
  public boolean correct(Peer peer) {
    return faults.stream().noneMatch(f -> f.permanent() && f.victims().contains(peer));
  }

  /**
   * Returns whether permanent faults stay within u, and Byzantine faults within r, in every
   * configuration of both clusters.
   */
  public boolean withinThresholds() {
    return Stream.of(Side.values()).allMatch(this::withinThresholds);
  }

  private boolean withinThresholds(Side side) {
    FaultBudget failing = new FaultBudget(clusters(side), Thresholds::u);
    FaultBudget byzantine = new FaultBudget(clusters(side), Thresholds::r);
    for (int i = 0; i < size(side); i++) {
      Peer peer = new Peer(side, i);
      if (!correct(peer)) {
        failing.charge(i);
      }
      if (isByzantine(peer)) {
        byzantine.charge(i);
      }
    }
    return failing.isWithinLimits() && byzantine.isWithinLimits();
  }

  /** Returns whether a sender accepts one receiver as a quorum. */
  public boolean hasQuorumOfOne(Peer sender) {
    return faults.stream()
        .anyMatch(f -> f instanceof Fault.QuorumOfOne one && sender.replica() < one.senders());
  }

  /** The same with other faults. */
  public Scenario with(List<Fault> other) {
    return new Scenario(seed, profile, setup, workload, other, healAtNanos);
  }

  /** The same with another system. */
  public Scenario with(Setup other) {
    return new Scenario(seed, profile, other, workload, faults, healAtNanos);
  }

  /** The same with another workload. */
  public Scenario with(Workload other) {
    return new Scenario(seed, profile, setup, other, faults, healAtNanos);
  }

  /** Describes all options, one per line. */
  public String describe() {
    return "seed "
        + seed
        + ", "
        + setup.strategy()
        + ", "
        + profile
        + (setup.proofs() ? ", with commit proofs" : "")
        + ", heals at "
        + healAtNanos
        + "\n  sending   "
        + describe(cluster(Side.SENDING))
        + "\n  receiving "
        + describe(cluster(Side.RECEIVING))
        + "\n  "
        + setup.options()
        + "\n  "
        + setup.network()
        + "\n  "
        + setup.nodeOptions()
        + "\n  "
        + workload
        + faults.stream().map(fault -> "\n  " + fault).collect(Collectors.joining());
  }

  private boolean isByzantine(Peer peer) {
    return faults.stream()
        .anyMatch(f -> f instanceof Fault.Byzantine && f.victims().contains(peer));
  }

  private static String describe(Cluster cluster) {
    return cluster.size()
        + " replicas, stakes "
        + cluster.replicas().stream().map(r -> "" + r.stake()).collect(Collectors.joining(" "))
        + ", u="
        + cluster.thresholds().u()
        + ", r="
        + cluster.thresholds().r();
  }
}
