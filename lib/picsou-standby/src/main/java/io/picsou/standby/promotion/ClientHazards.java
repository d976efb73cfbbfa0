package io.picsou.standby.promotion;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Finds what would mislead etcd's clients after a promotion, without any error: a watch that gets
 * no events, a lock that never expires, or a comparison with an old mod revision that succeeds. The
 * operator can prevent each by restarting or cleaning up, and promises that with {@code --skip}.
 */
final class ClientHazards {
  private ClientHazards() {}

  /**
   * Returns the hazards that the operator has not accepted.
   *
   * @param plain the keys without a lease, or null to leave out whether they can be written again
   * @param reserved the bytes that the promotions of other ranges need
   */
  static List<Objection> of(PromotionPlan plan, PlainKeys plain, long reserved)
      throws InterruptedException {
    List<Objection> hazards = new ArrayList<>();
    // Clients that are restarted need neither the compaction nor new mod revisions.
    if (!plan.skips(Skip.REVISION)) {
      String obstacle = revisionObstacle(plan);
      if (obstacle != null) {
        hazards.add(Objection.of(obstacle, Skip.REVISION));
      } else if (!plan.skips(Skip.COMPACTION)
          && !plan.compaction().isAllowed()
          && !plan.compaction().isUnnecessary()) {
        hazards.add(Objection.of(Promotion.MAY_NOT_COMPACT, Skip.COMPACTION));
      }
    }
    if (!plan.skips(Skip.LEASES)
        && !plan.revision().hasLeases()
        && plan.leases().keys().isEmpty()) {
      hazards.add(
          Objection.of(
              "Its leases were not replicated, so any lock or session of the old primary would"
                  + " never expire. To replicate them, set etcd.leases=true at the source"
                  + " connectors, or upgrade picsou mirror.",
              Skip.LEASES));
    }
    if (plan.revision().isSourceStandby() && !plan.skips(Skip.CHAIN)) {
      hazards.add(ofChain(plan));
    }
    if (plain != null && promisesModRevisions(plan)) {
      String obstacle = plan.rewriteObstacle(plain, reserved);
      if (obstacle != null) {
        hazards.add(staleModRevisions(obstacle));
      }
    }
    return hazards;
  }

  /** Only a mirror passes on the revision of a chain's first cluster. */
  private static Objection ofChain(PromotionPlan plan) {
    return Objection.of(
        ("Its source has the checkpoint of a mirror or sink, so it may be the end of a chain, which"
                + " lacks the leases%s of the first cluster. If its source is no longer meant to be"
                + " a standby, promote that cluster, and let replication catch up.")
            .formatted(plan.standby().isMirrored() ? "" : " and the revision"),
        Skip.CHAIN);
  }

  /** Returns whether clients may keep the mod revisions that they have cached. */
  static boolean promisesModRevisions(PromotionPlan plan) {
    return !plan.skips(Skip.REWRITE)
        && !plan.skips(Skip.REVISION)
        && plan.keysLeftWithoutLease() == 0
        && revisionObstacle(plan) == null;
  }

  static Objection staleModRevisions(String obstacle) {
    return Objection.of(
        ("A comparison with a mod revision of the old primary could succeed for a key that has"
                + " changed, because %s. To prevent that, bump the standby, and let replication"
                + " write its old keys again.")
            .formatted(obstacle),
        Skip.REWRITE);
  }

  private static String revisionObstacle(PromotionPlan plan) {
    RevisionPlan revision = plan.revision();
    if (!revision.isReachable()) {
      return "Its revision cannot be raised, because %s.".formatted(revision.obstacle());
    }
    long seen = plan.standby().seenRevision();
    if (seen <= revision.gap().source()) {
      return null;
    }
    return String.format(
        Locale.ROOT,
        "The old primary has reached revision %,d, which is too far ahead to reach by writing, so"
            + " clients that resume a watch would miss events without an error.",
        seen);
  }
}
