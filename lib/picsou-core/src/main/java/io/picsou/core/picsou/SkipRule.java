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
  static final long PATIENCE_NANOS = 30_000_000_000L;

  /** The most starts that are believed to exist. */
  static final int MAX_STARTS = 1 << 10;

  static final long NONE = 0;
  private static final long NEVER = Long.MAX_VALUE;

  private final Cluster senders;
  private final long patienceNanos;
  private final long underWayNanos;
  private final long handOnNanos;

  /** By sender: the starts that it can give behind {@link #gone}; null if it has said nothing. */
  private final long[][] starts;

  /** The entry that senders say is gone. */
  private long gone = NONE;

  /** Until when others may still bring it; {@link #NEVER} while too few say so. */
  private long limitNanos = NEVER;

  /** Whether everybody seemed to lack it, and whether a peer seemed to have it after that. */
  private boolean nowhere;

  private boolean found;

  /** The first start behind it that an honest sender can give, or {@link #NONE}. */
  private long next = NONE;

  /**
   * @param helpNanos how long it takes at most until every sender has tried to help
   * @param underWayNanos how long a message may be under way
   */
  SkipRule(Link link, long helpNanos, long underWayNanos) {
    this.senders = link.sending();
    this.patienceNanos = Math.max(PATIENCE_NANOS, helpNanos);
    this.underWayNanos = underWayNanos;
    this.handOnNanos = link.toleratesLies() ? underWayNanos : 0;
    this.starts = new long[senders.size()][];
  }

  /**
   * A sender says that the entry that this receiver lacks is gone.
   *
   * @param behind the starts behind it that the sender can give, in order
   * @param missed whether all other receivers lack it, too. They may give it up before this one
   *     does, and then look as if they had it, so what counts is whether this was ever so. But
   *     where replicas may lie, a peer may have it without anybody to vouch for it until late. So
   *     the first that seems to have it gets time to hand it on.
   * @param ahead whether the QUACK is still before it. A sender that has the entry may have to wait
   *     until slower receivers give up something themselves.
   */
  void onGone(
      int sender, long[] behind, long lacked, boolean missed, boolean ahead, long nowNanos) {
    if (gone != lacked) {
      gone = lacked;
      limitNanos = NEVER;
      nowhere = false;
      found = false;
      Arrays.fill(starts, null);
    }
    starts[sender] = behind.length > MAX_STARTS ? Arrays.copyOf(behind, MAX_STARTS) : behind;
    long saying = senders.stakeOf(id -> starts[id] != null);
    if (limitNanos == NEVER && isEnough(saying)) {
      limitNanos = nowNanos + (ahead ? 2 : 1) * patienceNanos;
    }
    if (missed && saying == senders.totalStake()) { // nobody is left to bring it
      limitNanos = Math.min(limitNanos, nowNanos + underWayNanos);
      nowhere = true;
    } else if (nowhere && !missed && !found) {
      limitNanos = Math.max(limitNanos, nowNanos + handOnNanos);
      found = true;
    }
    next = isGone(lacked) ? oldest() : NONE;
  }

  /** Whether enough senders say that an entry is gone. */
  boolean isGone(long lacked) {
    return limitNanos != NEVER && gone == lacked;
  }

  /** The start to go on at instead of waiting for an entry any longer, or {@link #NONE}. */
  long start(long lacked, long nowNanos) {
    return isGone(lacked) && isTooLate(nowNanos) ? next : NONE;
  }

  /** When {@link #start} may have another answer, though nobody says anything. */
  long deadlineNanos(long lacked, long nowNanos) {
    return isGone(lacked) && !isTooLate(nowNanos) ? limitNanos : Long.MAX_VALUE;
  }

  private boolean isTooLate(long nowNanos) {
    return nowNanos - limitNanos >= 0;
  }

  /** Whether all senders that work are among them. */
  private boolean isEnough(long stake) {
    return stake >= senders.totalStake() - senders.thresholds().u();
  }

  private long oldest() {
    long oldest = NONE;
    for (long[] told : starts) {
      for (int i = 0; told != null && i < told.length; i++) {
        if (oldest != NONE && told[i] >= oldest) {
          break; // as all that follow, unless it lies
        }
        if (told[i] > gone && naming(told[i]) >= senders.honestStake()) {
          oldest = told[i];
        }
      }
    }
    return oldest;
  }

  private long naming(long start) {
    return senders.stakeOf(id -> starts[id] != null && Arrays.binarySearch(starts[id], start) >= 0);
  }
}
