package io.picsou.rsm.etcd.internal.planner;

/**
 * Everything that the planner decides from. Immutable.
 *
 * @param source the cluster that is read; in a promotion, the old primary
 * @param target the cluster that is written; in a promotion, the standby
 * @param forward the connectors from the source to the target
 * @param reverse the connectors from the target to the source
 * @param differences the result of {@link Step.Compare}; null before that step
 * @param drained whether {@link Step.Drain} has run
 * @param nonce random text from which the planner makes new IDs
 */
public record Observation(
    ClusterState source,
    ClusterState target,
    Connectors forward,
    Connectors reverse,
    Differences differences,
    boolean drained,
    String nonce) {

  /** The same observation with the result of a comparison. */
  public Observation with(Differences found) {
    return new Observation(source, target, forward, reverse, found, drained, nonce);
  }

  /** A new ID. Each purpose gives another one. */
  String newId(char purpose) {
    return nonce + purpose;
  }
}
