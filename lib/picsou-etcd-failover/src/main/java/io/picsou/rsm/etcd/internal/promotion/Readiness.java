package io.picsou.rsm.etcd.internal.promotion;

import static io.picsou.rsm.etcd.internal.promotion.PromotionPlan.mebibytes;

import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Optional;

/** Describes the parts of a {@link PromotionPlan} for the operator, one line each. Stateless. */
final class Readiness {
  // These rates are used to estimate the duration. They lie between those of one member and of
  // three members on two CPUs.
  private static final double EMPTY_WRITES_PER_SECOND = 3_000;
  private static final double GRANTS_PER_SECOND = 3_000;
  private static final double LEASED_WRITES_PER_SECOND = 15_000;
  private static final double SEQUENTIAL_WRITES_PER_SECOND = 400;
  private static final double REWRITTEN_KEYS_PER_SECOND = 20_000;
  private static final double STORED_BYTES_PER_SECOND = 60e6;

  private Readiness() {}

  static String lag(Standby standby, RevisionPlan plan) {
    if (plan.applied() == 0) {
      return "lag: unknown";
    }
    return standby.isSourceLost()
        ? String.format(
            Locale.ROOT,
            "lag: unknown without the source; the checkpoint is at its revision %,d",
            plan.applied())
        : String.format(
            Locale.ROOT,
            "lag: %,d revisions; the checkpoint is at revision %,d of the source",
            Math.max(0, standby.sourceRevision() - plan.applied()),
            plan.applied());
  }

  static String gap(RevisionPlan plan, boolean compacts) {
    if (!plan.isReachable()) {
      return "revision gap: " + plan.obstacle();
    }
    return String.format(
        Locale.ROOT,
        "revision gap: %,d (source %,d, standby %,d); promotion makes %,d empty writes, and %s",
        plan.gap().size(),
        plan.gap().source(),
        plan.gap().standby(),
        plan.writes(),
        compacts ? "compacts" : "does not compact");
  }

  static String leases(PromotionPlan plan, String verb) {
    RecordedLeases leases = plan.leases();
    if (plan.keysLeftWithoutLease() > 0) {
      return String.format(
          Locale.ROOT,
          "warning: %,d keys get no lease and never expire, because --skip has %s",
          plan.keysLeftWithoutLease(),
          Skip.LEASES);
    }
    if (!plan.revision().hasLeases() && leases.keys().isEmpty()) {
      return "leases: not replicated, so keys that had a lease at the source never expire. They need"
          + " this release of picsou mirror, or etcd.leases=true at the source connectors";
    }
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "leases: %,d with %,d keys %s",
                leases.ttls().size(),
                leases.keys().size(),
                verb));
    if (!leases.ttls().isEmpty()) {
      text.append(
          String.format(
              Locale.ROOT,
              ", TTLs from %,d s to %,d s",
              Collections.min(leases.ttls().values()),
              Collections.max(leases.ttls().values())));
    }
    if (leases.estimated() > 0) {
      text.append(
          String.format(
              Locale.ROOT,
              "; %,d of the TTLs were not recorded and are estimated",
              leases.estimated()));
    }
    if (leases.stale() > 0) {
      text.append(
          String.format(
              Locale.ROOT,
              "; %,d more keys get no lease, because a client or an older release has written them since",
              leases.stale()));
    }
    return text.toString();
  }

  static Optional<String> ownKeys(PlainKeys plain) {
    return plain.ownKeys() == 0
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "own keys: %,d are neither written again nor verified, because the sink has not"
                    + " recorded them as replicated. If some are, restart the clients that cache"
                    + " their mod revisions",
                plain.ownKeys()));
  }

  static String staleComparisons(String obstacle) {
    return ("warning: a comparison with a mod revision of the old primary is not guaranteed to"
            + " fail, because %s. Restart the clients that cache mod revisions. To avoid that, bump"
            + " a standby's revision while it is empty")
        .formatted(obstacle);
  }

  static String space(Storage storage, long needed) {
    String text = "space: promotion needs about " + mebibytes(needed);
    if (storage.quotaBytes() <= 0) {
      return text
          + (storage.isKnown()
              ? "; the standby has no quota"
              : "; the quota is unknown, because the standby does not serve /metrics");
    }
    return "%s; the standby uses %s of its quota of %s"
        .formatted(text, mebibytes(storage.usedBytes()), mebibytes(storage.quotaBytes()));
  }

  /**
   * Estimates the time from the fence until clients may write.
   *
   * @param scan how long the promotion reads keys
   */
  static String duration(
      PromotionPlan plan, Duration scan, long rewrittenKeys, long rewrittenBytes) {
    RecordedLeases leases = plan.leases();
    double seconds =
        scan.toMillis() / 1e3
            + plan.revision().writes() / EMPTY_WRITES_PER_SECOND
            + leases.ttls().size() / GRANTS_PER_SECOND
            + (leases.keys().size() + plan.order().toDelete().size()) / LEASED_WRITES_PER_SECOND
            + plan.order().rounds().size() / SEQUENTIAL_WRITES_PER_SECOND
            + rewrittenKeys / REWRITTEN_KEYS_PER_SECOND
            + (plan.leaseGrowth() + rewrittenBytes) / STORED_BYTES_PER_SECOND;
    return String.format(Locale.ROOT, "estimated duration: %,d s", 1 + Math.round(seconds));
  }
}
