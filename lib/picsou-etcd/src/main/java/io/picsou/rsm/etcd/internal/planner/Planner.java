package io.picsou.rsm.etcd.internal.planner;

/** Plans start, promotion, failback and re-seeding, for mirrors and connectors alike. Pure. */
public final class Planner {
  private Planner() {}

  /** The steps that fulfill a request, or the reason why it is refused. */
  public static Plan plan(Observation observed, Request request) {
    if (!observed.target().isReachable()) {
      return Plan.refuse(Refusal.TARGET_UNREACHABLE);
    }
    if (observed.forward().are(Connectors.Presence.FOREIGN)
        || observed.reverse().are(Connectors.Presence.FOREIGN)) {
      return Plan.refuse(Refusal.FOREIGN_CONNECTORS);
    }
    if (request instanceof Request.PromoteLost lost) {
      return new PromotionPlanner(observed).withoutSource(lost.allowIncomplete());
    }
    if (observed.forward().are(Connectors.Presence.UNREACHABLE)) {
      return Plan.refuse(Refusal.WORKERS_UNREACHABLE);
    }
    if (!observed.source().isReachable()) {
      return Plan.refuse(Refusal.SOURCE_UNREACHABLE);
    }
    return request instanceof Request.Replicate replicate
        ? new ReplicationPlanner(observed, replicate).plan()
        : new PromotionPlanner(observed).withSource();
  }
}
