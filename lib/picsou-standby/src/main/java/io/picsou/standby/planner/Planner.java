package io.picsou.standby.planner;

/**
 * Plans the start of replication, promotions, failbacks and new copies, for both mirrors and
 * connectors. Planning is a pure function without I/O.
 */
public final class Planner {
  private Planner() {}

  /** Returns the steps that fulfill a request, or the reason why it is refused. */
  public static Plan plan(Observation observed, Request request) {
    if (!observed.target().isReachable()) {
      return Plan.refuse(Refusal.TARGET_UNREACHABLE);
    }
    if (observed.forward().eitherSideIs(Connectors.Presence.FOREIGN)
        || observed.reverse().eitherSideIs(Connectors.Presence.FOREIGN)) {
      return Plan.refuse(Refusal.FOREIGN_CONNECTORS);
    }
    if (request instanceof Request.PromoteLost lost) {
      return new PromotionPlanner(observed).withoutSource(lost.allowIncomplete());
    }
    if (observed.forward().eitherSideIs(Connectors.Presence.UNREACHABLE)) {
      return Plan.refuse(Refusal.WORKERS_UNREACHABLE);
    }
    if (!observed.source().isReachable()) {
      return Plan.refuse(Refusal.SOURCE_UNREACHABLE);
    }
    return request instanceof Request.Replicate replicate
        ? new ReplicationPlanner(observed, replicate).plan()
        : new PromotionPlanner(observed).withSource();
  }

  /** Returns whether a promotion without the source would drain the link of these connectors. */
  public static boolean drains(ClusterState source, ClusterState target, Connectors forward) {
    Observation observed =
        new Observation(
            source,
            target,
            forward,
            Connectors.UNMANAGED,
            /* differences= */ null,
            /* drained= */ false,
            /* upstreamIsLive= */ false,
            "");
    return new PromotionPlanner(observed).canDrain();
  }
}
