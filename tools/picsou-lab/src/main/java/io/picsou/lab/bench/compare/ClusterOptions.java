package io.picsou.lab.bench.compare;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.core.cluster.Thresholds;
import io.picsou.lab.bench.replica.FaultMode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The sizes, stakes and faults of the clusters A and B.
 *
 * @param senders the number of replicas in A
 * @param receivers the number of replicas in B
 * @param stakes the stakes of the first replicas of each cluster; the others have a stake of 1
 * @param faults the behavior of replicas with index mod 3 = 2. Crashes affect both clusters, and
 *     Byzantine modes only receivers
 * @param duplex whether B also sends to A
 */
public record ClusterOptions(
    int senders,
    int receivers,
    List<Long> stakes,
    ThresholdOptions thresholds,
    FaultMode faults,
    boolean duplex) {

  /**
   * The fault thresholds of a cluster.
   *
   * @param u overrides the preset's u unless it is null
   * @param r overrides the preset's r unless it is null
   */
  public record ThresholdOptions(Preset preset, Long u, Long r) {
    Thresholds of(long stake) {
      Thresholds standard =
          preset == Preset.CRASH ? Thresholds.crash(stake) : Thresholds.byzantine(stake);
      return new Thresholds(u == null ? standard.u() : u, r == null ? standard.r() : r);
    }
  }

  /** The standard thresholds (docs/protocol.md, section 2). */
  public enum Preset {
    CRASH,
    BYZANTINE
  }

  /** Every third replica is faulty, which is the most that Byzantine thresholds tolerate. */
  private static final int FAULTY_EVERY = 3;

  /** The names of the clusters, by their index. */
  static final List<String> NAMES = List.of("A", "B");

  /**
   * Checks that the clusters tolerate the faults that will be injected.
   *
   * @throws IllegalArgumentException with the problem and its remedy
   */
  public void check() {
    for (int cluster = 0; cluster < NAMES.size(); cluster++) {
      checkArgument(size(cluster) >= 1, "either cluster needs a replica");
      checkArgument(
          stakes.size() <= size(cluster), "--stake lists more stakes than there are replicas");
      Thresholds tolerated = thresholds(cluster);
      long faulty = faultyStake(cluster);
      long maxFaulty = faults.isByzantine() ? tolerated.r() : tolerated.u();
      checkArgument(
          faulty <= maxFaulty,
          "faulty replicas of %s have a stake of %s, but only %s may be; see --u and --r"
              .formatted(NAMES.get(cluster), faulty, maxFaulty));
    }
  }

  private long faultyStake(int cluster) {
    return IntStream.range(0, size(cluster))
        .filter(i -> faultMode(i, true) != FaultMode.CORRECT)
        .mapToLong(this::stake)
        .sum();
  }

  /** Returns the number of links. Link 0 leads from A to B, and in duplex link 1 from B to A. */
  int links() {
    return duplex ? 2 : 1;
  }

  /** Returns the index of the cluster that sends on a link. */
  static int sending(int link) {
    return link;
  }

  /** Returns the index of the cluster that receives on a link. */
  static int receiving(int link) {
    return 1 - link;
  }

  /** Returns the number of replicas in a cluster. A has the index 0, and B the index 1. */
  public int size(int cluster) {
    return cluster == 0 ? senders : receivers;
  }

  /** Returns the stake of a replica, which is the same in both clusters. */
  public long stake(int replica) {
    return replica < stakes.size() ? stakes.get(replica) : 1;
  }

  /** Returns the fault thresholds of a cluster. */
  public Thresholds thresholds(int cluster) {
    return thresholds.of(stakesOf(cluster).sum());
  }

  private LongStream stakesOf(int cluster) {
    return IntStream.range(0, size(cluster)).mapToLong(this::stake);
  }

  FaultMode faultMode(int replica, boolean receiving) {
    boolean faulty = replica % FAULTY_EVERY == FAULTY_EVERY - 1;
    return faulty && (receiving || faults == FaultMode.CRASHED) ? faults : FaultMode.CORRECT;
  }
}
