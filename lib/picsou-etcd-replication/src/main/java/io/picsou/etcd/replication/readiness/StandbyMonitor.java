package io.picsou.etcd.replication.readiness;

import io.etcd.jetcd.api.StatusResponse;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Keeps a standby's readiness metrics, and warns when one of them crosses its limit. One thread
 * updates it; any thread may read {@link #health}.
 */
public final class StandbyMonitor {
  /**
   * How long the standby must be too large before a warning. The two database sizes are measured at
   * different times, so they may disagree briefly.
   */
  private static final long GRACE_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long REPEAT_NANOS = Duration.ofHours(1).toNanos();

  private final Warning gapWarning;
  private final Warning sizeWarning;
  private final Warning quotaWarning;
  private volatile StandbyHealth health = StandbyHealth.UNKNOWN;
  private long supersededBytes;

  /** Creates a monitor that passes each kind of warning to the consumer at most once an hour. */
  public StandbyMonitor(Consumer<String> warn) {
    this.gapWarning = new Warning(warn, 0);
    this.sizeWarning = new Warning(warn, GRACE_NANOS);
    this.quotaWarning = new Warning(warn, GRACE_NANOS);
  }

  /**
   * Sets how many bytes the standby holds twice, because replication has written its old keys
   * again. They count as part of the source's size, so that neither a warning nor an alert blames
   * them.
   */
  public void allowFor(long bytes) {
    supersededBytes = bytes;
  }

  /**
   * Updates the metrics with new measurements, and emits any warning that is due.
   *
   * @param sourceBytes the size of the source's database, or 0 if it is unknown
   * @param targetBytes the bytes in use in the standby's database, or 0 if that is unknown
   */
  public void update(RevisionGap gap, long sourceBytes, long targetBytes, long nowNanos) {
    long source =
        sourceBytes == 0
            ? 0
            : Math.max(sourceBytes, StandbyHealth.MIN_SOURCE_BYTES) + supersededBytes;
    health = new StandbyHealth(gap.size(), targetBytes, source);
    if (gapWarning.isDue(!gap.isClosable(), nowNanos)) {
      gapWarning.warn.accept(gap.warning());
    }
    if (sizeWarning.isDue(health.outgrowsSource(), nowNanos)) {
      sizeWarning.warn.accept(
          ("the target's database uses %s MiB%s. Compactions are not replicated, so it may grow to"
                  + " its quota: start the target's members with --auto-compaction-retention=5m")
              .formatted(
                  targetBytes >> 20,
                  source == 0 ? "" : ", the source's at most %s MiB".formatted(source >> 20)));
    }
  }

  /** Warns if the standby has too little room for a promotion, as far as its status shows that. */
  public void checkQuota(StatusResponse standby, long nowNanos) {
    long quota = Quota.of(standby);
    if (quotaWarning.isDue(
        quota > 0 && standby.getDbSizeInUse() - supersededBytes > quota / 3, nowNanos)) {
      quotaWarning.warn.accept(
          ("the target's database uses %s MiB of its quota of %s MiB, and a promotion may need up"
                  + " to twice as much again: check it with picsou promote STANDBY --lost --dry-run"
                  + " or picsou connect failover PAIR_FILE STANDBY --lost --dry-run,"
                  + " or raise the target's --quota-backend-bytes")
              .formatted(standby.getDbSizeInUse() >> 20, quota >> 20));
    }
  }

  /** Returns the latest measurements. */
  public StandbyHealth health() {
    return health;
  }

  /** Decides when a condition has held for long enough, and was not reported recently. */
  private static final class Warning {
    private final Consumer<String> warn;
    private final long graceNanos;
    private Long sinceNanos;
    private Long warnedNanos;

    Warning(Consumer<String> warn, long graceNanos) {
      this.warn = warn;
      this.graceNanos = graceNanos;
    }

    boolean isDue(boolean holds, long now) {
      if (!holds) {
        sinceNanos = null;
        return false;
      }
      if (sinceNanos == null) {
        sinceNanos = now;
      }
      boolean recent = warnedNanos != null && now - warnedNanos < REPEAT_NANOS;
      if (recent || now - sinceNanos < graceNanos) {
        return false;
      }
      warnedNanos = now;
      return true;
    }
  }
}
