package io.picsou.rsm.etcd.internal.readiness;

import java.util.Locale;

/**
 * By how many revisions the source is ahead of the standby's own revision. A client that resumes a
 * watch at a revision that the standby has not reached gets neither events nor an error.
 *
 * @param source the highest revision that the source is known to have reached
 * @param standby the standby's own revision
 */
public record RevisionGap(long source, long standby) {
  /** The largest gap that promotion closes by empty writes, which takes about a minute. */
  public static final long MAX_CLOSABLE = 250_000;

  /** No cluster gets this far by writing, so a bumped standby stays ahead of its source. */
  private static final long BUMP = 1_000_000_000_000L;

  /** The size of the gap; 0 if the standby is ahead. */
  public long size() {
    return Math.max(0, source - standby);
  }

  /** Whether promotion closes it. */
  public boolean isClosable() {
    return size() <= MAX_CLOSABLE;
  }

  /** How an operator closes it. */
  public String bumpAdvice() {
    return "save a snapshot of this cluster (etcdctl snapshot save standby.db), stop all its"
        + " members, and restore each with `etcdutl snapshot restore standby.db --bump-revision "
        + (source / BUMP + 1) * BUMP
        + " --mark-compacted` and its usual cluster flags";
  }

  /** The warning for a gap that is not closable. */
  public String warning() {
    return String.format(
        Locale.ROOT,
        "the target's revision is %,d below the source's, and promotion closes a gap of at most %,d."
            + " After a failover, watches would miss events without an error. To prevent that, %s",
        size(),
        MAX_CLOSABLE,
        bumpAdvice());
  }
}
