package io.picsou.core.picsou;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import java.util.Arrays;

/**
 * Decides when a receiver skips entries that no replica can supply, and at which snapshot start it
 * resumes (docs/protocol.md, section 7, "Gaps").
 *
 * <p>All senders except a stake of u must report the entry as unavailable, and any replica that
 * still has it then gets time to supply it. A Byzantine replica can therefore neither cause a skip
 * nor prevent one forever. The wait is short if all senders and receivers report that they lack the
 * entry, as on a new link whose first entries were already deleted.
 *
 * <p>The receiver acknowledges the entries that it skips, because senders would otherwise wait for
 * them. A sender that still has the missing entries lists only the snapshot starts that it has read
 * since it started. If r is above 0, the receiver may therefore skip to a later snapshot than
 * necessary.
 */
final class SkipRule {
  /** The usual minimum wait after enough senders have reported an entry as unavailable. */
  static final long MIN_WAIT_NANOS = 30_000_000_000L;

  /** The maximum number of snapshot starts that are accepted from one sender. */
  static final int MAX_STARTS = 1 << 10;

  static final long NONE = 0;
  private static final long NEVER = Long.MAX_VALUE;

  private final Cluster senders;
  private final long waitNanos;
  private final long inFlightNanos;
  private final long extensionNanos;

  /**
   * For each sender, the snapshot starts that it lists after {@link #unavailable}, or null if it
   * has not reported that entry.
   */
  private final long[][] starts;

  /** The entry that senders report as unavailable. */
  private long unavailable = NONE;

  /** The end of the wait, or {@link #NEVER} while too few senders have reported the entry. */
  private long skipAtNanos = NEVER;

  /**
   * Whether all replicas once appeared to lack the entry, and whether the wait was extended because
   * a peer later appeared to have it.
   */
  private boolean lackedByAll;

  private boolean extended;

  /** The first snapshot start that senders with a stake of r + 1 list, or {@link #NONE}. */
  private long skipTarget = NONE;

  /**
   * @param backfillNanos the longest time until every sender has tried a backfill
   * @param inFlightNanos the longest time that a message may be in flight
   */
  SkipRule(Link link, long backfillNanos, long inFlightNanos) {
    this.senders = link.sending();
    this.waitNanos = Math.max(MIN_WAIT_NANOS, backfillNanos);
    this.inFlightNanos = inFlightNanos;
    this.extensionNanos = link.toleratesByzantine() ? inFlightNanos : 0;
    this.starts = new long[senders.size()][];
  }

  /**
   * Records a sender's report that this receiver's first missing entry is unavailable.
   *
   * @param laterStarts the snapshot starts after the entry that the sender can supply, in order
   * @param allPeersLack whether all other receivers lack the entry too. It is enough that this was
   *     true once, because peers that skip first then appear to have the entry. With Byzantine
   *     replicas, however, a peer may really have it and get its vouchers late, so the wait is
   *     extended once.
   * @param aheadOfQuack whether the QUACK has not reached the entry. This doubles the wait, because
   *     a sender that has the entry may be waiting for slower receivers to skip entries of their
   *     own.
   */
  void onUnavailable(
      int sender,
      long[] laterStarts,
      long firstMissing,
      boolean allPeersLack,
      boolean aheadOfQuack,
      long nowNanos) {
    if (unavailable != firstMissing) {
      unavailable = firstMissing;
      skipAtNanos = NEVER;
      lackedByAll = false;
      extended = false;
      Arrays.fill(starts, null);
    }
    starts[sender] =
        laterStarts.length > MAX_STARTS ? Arrays.copyOf(laterStarts, MAX_STARTS) : laterStarts;
    long reportingStake = senders.stakeOf(id -> starts[id] != null);
    if (skipAtNanos == NEVER && isEnough(reportingStake)) {
      skipAtNanos = nowNanos + (aheadOfQuack ? 2 : 1) * waitNanos;
    }
    // If no replica has the entry, only messages in flight can still supply it.
    if (allPeersLack && reportingStake == senders.totalStake()) {
      skipAtNanos = Math.min(skipAtNanos, nowNanos + inFlightNanos);
      lackedByAll = true;
    } else if (lackedByAll && !allPeersLack && !extended) {
      skipAtNanos = Math.max(skipAtNanos, nowNanos + extensionNanos);
      extended = true;
    }
    skipTarget = isUnavailable(firstMissing) ? oldestAgreedStart() : NONE;
  }

  /** Returns whether enough senders have reported an entry as unavailable. */
  boolean isUnavailable(long firstMissing) {
    return skipAtNanos != NEVER && unavailable == firstMissing;
  }

  /**
   * Returns the snapshot start to skip to now, or {@link #NONE} if the receiver should keep
   * waiting.
   */
  long dueSkipTarget(long firstMissing, long nowNanos) {
    return isUnavailable(firstMissing) && hasWaitEnded(nowNanos) ? skipTarget : NONE;
  }

  /** Returns when the wait ends, or {@link Long#MAX_VALUE} if no wait is running. */
  long deadlineNanos(long firstMissing, long nowNanos) {
    return isUnavailable(firstMissing) && !hasWaitEnded(nowNanos) ? skipAtNanos : Long.MAX_VALUE;
  }

  private boolean hasWaitEnded(long nowNanos) {
    return nowNanos - skipAtNanos >= 0;
  }

  /**
   * Returns whether this much stake could be all correct senders, so that no further reports can be
   * expected.
   */
  private boolean isEnough(long stake) {
    return stake >= senders.totalStake() - senders.thresholds().u();
  }

  private long oldestAgreedStart() {
    long oldest = NONE;
    for (long[] reported : starts) {
      for (int i = 0; reported != null && i < reported.length; i++) {
        if (oldest != NONE && reported[i] >= oldest) {
          // A correct sender lists its starts in order, so the remaining ones are later too.
          break;
        }
        if (reported[i] > unavailable && stakeListing(reported[i]) >= senders.honestStake()) {
          oldest = reported[i];
        }
      }
    }
    return oldest;
  }

  private long stakeListing(long start) {
    return senders.stakeOf(id -> starts[id] != null && Arrays.binarySearch(starts[id], start) >= 0);
  }
}
