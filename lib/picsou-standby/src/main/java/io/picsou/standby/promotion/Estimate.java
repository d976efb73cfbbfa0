package io.picsou.standby.promotion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Estimates the time from the fence until clients may write.
 *
 * @param commit the measured time of one commit
 * @param scan the measured time for which the promotion reads keys
 */
record Estimate(
    PromotionPlan plan,
    LargeLeases large,
    Duration commit,
    Duration scan,
    long rewrittenKeys,
    long rewrittenBytes) {
  // These rates do not depend on the disk. They lie between those of one member and of three
  // members on two CPUs.
  private static final double EMPTY_WRITES_PER_SECOND = 3_000;
  private static final double GRANTS_PER_SECOND = 3_000;
  private static final double LEASED_WRITES_PER_SECOND = 15_000;
  private static final double DEFERRED_KEYS_PER_SECOND = 10_000;
  private static final double PERMISSION_CHECKS_PER_SECOND = 500_000;
  private static final double REWRITTEN_KEYS_PER_SECOND = 20_000;
  private static final double STORED_BYTES_PER_SECOND = 60e6;

  /**
   * The ownership, the probes, the manifest, the compaction and the role record take this many
   * commits.
   */
  private static final int FIXED_COMMITS = 15;

  /**
   * Concurrent requests share disk writes, so that about this many writes take as long as one
   * commit.
   */
  private static final double WRITES_PER_COMMIT = 100;

  /** Returns the sentences for a dry run. */
  List<String> describe() {
    long asRoot = 1 + Math.round(secondsAsRoot(plan.order()));
    long seconds = asRoot + Math.round(secondsForPermissions(plan.order()));
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT, "A promotion takes about %,d s once replication is fenced.", seconds));
    long saved = Math.round(seconds(plan.order()) - seconds(plan.unchangedOrder()));
    if (!plan.order().toDelete().isEmpty()) {
      lines.add(
          String.format(
              Locale.ROOT,
              "With --skip %s, it would take %s less. Locks and elections may then change their order.",
              Skip.ORDER,
              saved == 0 ? "under 1 s" : String.format(Locale.ROOT, "about %,d s", saved)));
    }
    if (seconds - asRoot >= Math.max(2, asRoot / 4)) {
      lines.add(
          String.format(
              Locale.ROOT,
              "warning: As root, it would take about %,d s. For any other user, etcd checks all keys of a lease whenever one is attached, and the largest lease has %,d keys.",
              asRoot,
              Collections.max(large.sizes().values())));
    }
    return lines;
  }

  private double seconds(CreationOrder order) {
    return secondsAsRoot(order) + secondsForPermissions(order);
  }

  private double secondsAsRoot(CreationOrder order) {
    long emptyWrites = plan.revision().writes();
    long grants = plan.leases().ttls().size();
    long leasedWrites = (long) plan.leases().keys().size() + order.toDelete().size();
    return scan.toMillis() / 1e3
        + (FIXED_COMMITS + order.rounds().size()) * commitSeconds()
        + seconds(emptyWrites, EMPTY_WRITES_PER_SECOND)
        + seconds(grants, GRANTS_PER_SECOND)
        + seconds(leasedWrites, LEASED_WRITES_PER_SECOND)
        + seconds(rewrittenKeys, REWRITTEN_KEYS_PER_SECOND)
        + (plan.leaseGrowth(order) + rewrittenBytes) / STORED_BYTES_PER_SECOND;
  }

  /** A bulk transaction is an extra write only for the keys that are created again. */
  private double secondsForPermissions(CreationOrder order) {
    long deferred = order.recreated().stream().filter(large::isDeferred).count();
    return seconds(deferred, DEFERRED_KEYS_PER_SECOND)
        + large.checks(plan.leases().keys()) / PERMISSION_CHECKS_PER_SECOND;
  }

  /** Either the CPU or the disk limits concurrent writes. */
  private double seconds(long writes, double perSecond) {
    return writes * Math.max(1 / perSecond, commitSeconds() / WRITES_PER_COMMIT);
  }

  private double commitSeconds() {
    return commit.toNanos() / 1e9;
  }
}
