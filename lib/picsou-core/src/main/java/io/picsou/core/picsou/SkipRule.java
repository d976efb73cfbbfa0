package io.picsou.core.picsou;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import java.util.Arrays;

/**
 * Decides when a receiver gives up entries that nobody can give it any more, and at which start it
 * goes on (docs/protocol.md, section 7). Senders that cannot be counted on are outnumbered, and who
 * still has the entry gets time to bring it: a liar can neither cause that nor prevent it for ever.
 * That time is short if all senders and receivers say that they lack it, as in a new link whose
 * first entries were gone before.
 */
final class SkipRule {
  /** How long others may take to bring an entry when enough senders have said that it is gone. */
  static final long MIN_WAIT_NANOS = 30_000_000_000L;

  /** The most starts that are believed to exist. */
  static final int MAX_STARTS = 1 << 10;

  static final long NONE = 0;
  private static final long NEVER = Long.MAX_VALUE;

  private final Cluster senders;
  private final long waitNanos;
  private final long inFlightNanos;
  private final long extensionNanos;

  /** By sender: the starts that it can give behind {@link #gone}; null if it has said nothing. */
  private final long[][] starts;

  /** The entry that senders say is gone. */
  private long unavailable = NONE;

  /** Until when others may still bring it; {@link #NEVER} while too few say so. */
  private long skipAtNanos = NEVER;

  /** Whether everybody seemed to lack it, and whether a peer seemed to have it after that. */
  private boolean lackedByAll;

  private boolean extended;

  /** The first start behind it that an honest sender can give, or {@link #NONE}. */
  private long skipTarget = NONE;

  /**
   * @param backfillNanos how long it takes at most until every sender has tried to help
   * @param inFlightNanos how long a message may be under way
   */
  SkipRule(Link link, long backfillNanos, long inFlightNanos) {
    this.senders = link.sending();
    this.waitNanos = Math.max(MIN_WAIT_NANOS, backfillNanos);
    this.inFlightNanos = inFlightNanos;
    this.extensionNanos = link.toleratesLies() ? inFlightNanos : 0;
    this.starts = new long[senders.size()][];
  }

  /**
   * A sender says that the entry that this receiver lacks is gone.
   *
   * @param laterStarts the starts behind it that the sender can give, in order
   * @param allPeersLack whether all other receivers lack it, too. They may give it up before this
   *     one does, and then look as if they had it, so what counts is whether this was ever so. But
   *     where replicas may lie, a peer may have it without anybody to vouch for it until late. So
   *     the first that seems to have it gets time to hand it on.
   * @param aheadOfQuack whether the QUACK is still before it. A sender that has the entry may have
   *     to wait until slower receivers give up something themselves.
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
    if (allPeersLack && reportingStake == senders.totalStake()) { // nobody is left to bring it
      skipAtNanos = Math.min(skipAtNanos, nowNanos + inFlightNanos);
      lackedByAll = true;
    } else if (lackedByAll && !allPeersLack && !extended) {
      skipAtNanos = Math.max(skipAtNanos, nowNanos + extensionNanos);
      extended = true;
    }
    skipTarget = isUnavailable(firstMissing) ? oldestAgreedStart() : NONE;
  }

  /** Whether enough senders say that an entry is gone. */
  boolean isUnavailable(long firstMissing) {
    return skipAtNanos != NEVER && unavailable == firstMissing;
  }

  /** The start to go on at instead of waiting for an entry any longer, or {@link #NONE}. */
  long dueSkipTarget(long firstMissing, long nowNanos) {
    return isUnavailable(firstMissing) && hasWaitEnded(nowNanos) ? skipTarget : NONE;
  }

  /** When {@link #dueSkipTarget} may have another answer, though nobody says anything. */
  long deadlineNanos(long firstMissing, long nowNanos) {
    return isUnavailable(firstMissing) && !hasWaitEnded(nowNanos) ? skipAtNanos : Long.MAX_VALUE;
  }

  private boolean hasWaitEnded(long nowNanos) {
    return nowNanos - skipAtNanos >= 0;
  }

  /** Whether all senders that work are among them. */
  private boolean isEnough(long stake) {
    return stake >= senders.totalStake() - senders.thresholds().u();
  }

  private long oldestAgreedStart() {
    long oldest = NONE;
    for (long[] reported : starts) {
      for (int i = 0; reported != null && i < reported.length; i++) {
        if (oldest != NONE && reported[i] >= oldest) {
          break; // as all that follow, unless it lies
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
