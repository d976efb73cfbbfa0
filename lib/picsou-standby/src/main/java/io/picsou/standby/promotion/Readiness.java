package io.picsou.standby.promotion;

import static io.picsou.standby.promotion.Plural.count;
import static io.picsou.standby.promotion.PromotionPlan.mebibytes;

import io.picsou.etcd.replication.readiness.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Describes the parts of a {@link PromotionPlan} for the operator. Stateless. */
final class Readiness {
  static final String MAY_GO_BACKWARDS =
      "warning: The standby was not bumped, and its topic is not drained, so clients may have seen"
          + " higher revisions than it reaches. Restart all clients that watch or cache revisions.";

  private Readiness() {}

  static String lag(Standby standby, RevisionPlan plan) {
    if (plan.applied() == 0 || standby.isSourceLost()) {
      return "The lag of the standby is unknown.";
    }
    return "The standby is %s behind its source."
        .formatted(count(Math.max(0, standby.sourceRevision() - plan.applied()), "revision"));
  }

  static String gap(RevisionPlan plan, boolean compacts) {
    if (!plan.isReachable()) {
      return "A promotion cannot raise the revision, because %s.".formatted(plan.obstacle());
    }
    return String.format(
        Locale.ROOT,
        "The source has reached revision %d, and the standby %d. A promotion %s, and %s the history.",
        plan.gap().source(),
        plan.gap().standby(),
        plan.writes() == 0
            ? "need not raise the revision"
            : "raises the revision with " + count(plan.writes(), "empty write"),
        compacts ? "compacts" : "does not compact");
  }

  /**
   * Returns no line if the source had no leases.
   *
   * @param opening begins the sentence, as "Restored" does
   */
  static List<String> leases(PromotionPlan plan, String opening) {
    RecordedLeases leases = plan.leases();
    if (plan.keysLeftWithoutLease() > 0) {
      return List.of(
          "warning: %s will have no lease and never expire, because --skip has %s."
              .formatted(count(plan.keysLeftWithoutLease(), "key"), Skip.LEASES));
    }
    if (!plan.revision().hasLeases() && leases.keys().isEmpty()) {
      return List.of(
          "Leases are not replicated, so keys that had a lease at the source never expire.");
    }
    List<String> lines = new ArrayList<>();
    if (!leases.keys().isEmpty()) {
      lines.add(
          "%s %s with %s. Lease IDs are new, and each TTL starts again."
              .formatted(
                  opening,
                  count(leases.ttls().size(), "lease"),
                  count(leases.keys().size(), "key")));
    }
    if (leases.estimated() > 0) {
      lines.add(
          "The TTL is an estimate for %s, because it was not recorded."
              .formatted(count(leases.estimated(), "lease")));
    }
    if (leases.stale() > 0) {
      lines.add(
          "No lease is restored for %s that a client or an older release has overwritten."
              .formatted(count(leases.stale(), "key")));
    }
    return lines;
  }

  /** Describes the keys that are written again. The opening begins the sentence. */
  static String rewrite(String opening, long keys, RevisionPlan plan) {
    return "%s %s again without changing any value%s."
        .formatted(
            opening,
            count(keys, "key"),
            plan.mayGoBackwards()
                ? ""
                : ", so that a compare-and-swap with an old mod revision fails");
  }

  /** Only a planned switch knows the highest revision that clients have seen. */
  static String raised(RevisionPlan plan) {
    return "Raised the revision to %s, which is the old primary's last known one plus a margin%s"
        .formatted(
            plan.goal(),
            plan.isSourceLost()
                ? ". If it had advanced further, restart the clients that watch or cache revisions."
                : ", so that it does not go backwards for clients.");
  }

  static Optional<String> ownKeys(PlainKeys plain) {
    return plain.ownKeys() == 0
        ? Optional.empty()
        : Optional.of(
            ("The promotion neither writes nor verifies %s that the sink has not recorded as replicated."
                    + " If any came from the source, restart the clients that cache their mod revisions.")
                .formatted(count(plain.ownKeys(), "key")));
  }

  static String staleComparisons(String obstacle) {
    return ("warning: A comparison with a mod revision of the old primary is not guaranteed to"
            + " fail, because %s. Restart the clients that cache mod revisions. To avoid that, bump"
            + " a standby's revision, and let replication write its old keys again.")
        .formatted(obstacle);
  }

  static String space(Storage storage, long needed) {
    String text = "A promotion needs about %s. ".formatted(mebibytes(needed));
    if (storage.quotaBytes() <= 0) {
      return text
          + (storage.isKnown()
              ? "The standby has no quota."
              : "The quota is unknown, because the standby does not serve /metrics.");
    }
    return text
        + "The standby uses %s of its quota of %s."
            .formatted(mebibytes(storage.usedBytes()), mebibytes(storage.quotaBytes()));
  }
}
