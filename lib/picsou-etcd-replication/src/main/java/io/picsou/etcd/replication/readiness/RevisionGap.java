package io.picsou.etcd.replication.readiness;

import java.util.Locale;

/**
 * The distance by which the source's revision is ahead of the standby's own. It matters after a
 * failover: a client that resumes a watch at a revision that the standby has not reached gets
 * neither events nor an error.
 *
 * @param source the highest revision that the source is known to have reached
 * @param standby the standby's own revision
 */
public record RevisionGap(long source, long standby) {
  /** The largest gap that promotion closes by empty writes, which takes about a minute. */
  public static final long MAX_CLOSABLE = 250_000;

  /**
   * The unit of the recommended {@code --bump-revision}. No cluster gets this far by writing, so a
   * bumped standby stays ahead of its source.
   */
  public static final long BUMP = 1_000_000_000_000L;

  /** A standby that is this far ahead of its source was bumped. */
  private static final long MIN_LEAD = 100_000_000;

  /** Returns whether the standby is far ahead of its source. */
  public boolean isBumped() {
    return source > 0 && standby - source >= MIN_LEAD;
  }

  /** Returns a revision between those before and those after the standby's bump. */
  public long midpoint() {
    return source + (standby - source) / 2;
  }

  /** Returns whether a revision floor will stay above the source for a long time. */
  public boolean isCoveredBy(long floor) {
    return floor - source >= MIN_LEAD / 4;
  }

  /** Returns the size of the gap, or 0 if the standby is ahead. */
  public long size() {
    return Math.max(0, source - standby);
  }

  /** Returns whether the gap is small enough for a promotion to close it. */
  public boolean isClosable() {
    return size() <= MAX_CLOSABLE;
  }

  /** Returns a round {@code --bump-revision} that puts the standby far above the source. */
  public long bump() {
    return ((size() + BUMP / 2) / BUMP + 1) * BUMP;
  }

  /** Returns instructions with which an operator can close the gap manually. */
  public String bumpAdvice() {
    return "restore all members of this cluster from a new snapshot of it with `--bump-revision "
        + bump()
        + " --mark-compacted`, following docs/install.md#bump-a-standby";
  }

  /** Returns the warning for a gap that is not closable. */
  public String warning() {
    return String.format(
        Locale.ROOT,
        "the target's revision is %,d below the source's, and promotion closes a gap of at most %,d."
            + " Watches would miss events without an error, so a promotion would need --skip revision."
            + " To prevent that, %s",
        size(),
        MAX_CLOSABLE,
        bumpAdvice());
  }
}
