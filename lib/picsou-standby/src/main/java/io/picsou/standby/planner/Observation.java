package io.picsou.standby.planner;

import io.picsou.etcd.replication.records.Ancestry.Promotion;

/**
 * The observed state of both clusters and their connectors. Apart from the request, it is the
 * planner's only input. Immutable.
 *
 * @param source the cluster that is read; in a promotion, the old primary
 * @param target the cluster that is written; in a promotion, the standby
 * @param forward the connectors from the source to the target
 * @param reverse the connectors from the target to the source
 * @param differences the result of {@link Step.Compare}, or null before that step
 * @param equality the result of {@link Step.ProveEquality}
 * @param drained whether {@link Step.Drain} has run
 * @param upstreamIsLive whether a third cluster is known to be replicating to the source. It is
 *     observed only for a switch
 * @param nonce random text from which the planner makes new IDs
 */
public record Observation(
    ClusterState source,
    ClusterState target,
    Connectors forward,
    Connectors reverse,
    Differences differences,
    Equality equality,
    boolean drained,
    boolean upstreamIsLive,
    String nonce) {

  /** Creates an observation in which the equality of the clusters is unchecked. */
  public Observation(
      ClusterState source,
      ClusterState target,
      Connectors forward,
      Connectors reverse,
      Differences differences,
      boolean drained,
      boolean upstreamIsLive,
      String nonce) {
    this(
        source,
        target,
        forward,
        reverse,
        differences,
        Equality.UNCHECKED,
        drained,
        upstreamIsLive,
        nonce);
  }

  /** Returns this observation with the result of a proof added. */
  public Observation with(Equality result) {
    return new Observation(
        source, target, forward, reverse, differences, result, drained, upstreamIsLive, nonce);
  }

  /** Returns this observation with the result of a comparison added. */
  public Observation with(Differences found) {
    return new Observation(
        source, target, forward, reverse, found, equality, drained, upstreamIsLive, nonce);
  }

  /** Returns the highest revision that clients are known to have been able to see, or 0. */
  public long highestSourceRevision() {
    long upstream = source.followsOtherThan(target) ? source.checkpoint().revision() : 0;
    return Math.max(Math.max(source.revision(), upstream), forward.backlog().sourceRevision());
  }

  /**
   * Derives a new ID from the nonce. Callers pass a different character for each ID that they need:
   * 'a' for the source, 'b' for the target and 'c' for the pair.
   */
  String newId(char purpose) {
    return nonce + purpose;
  }

  /**
   * Returns a new promotion of the cluster with this ID, in an epoch that neither side has used.
   */
  Promotion newPromotion(String id) {
    return Promotion.of(Math.max(source.highestEpoch(), target.highestEpoch()) + 1, id, nonce);
  }
}
