package io.picsou.core.multipath;

/** What this sender has concluded about one sender of its cluster. */
final class SenderState {
  final int id;
  final ResendBackoff backoff = new ResendBackoff();
  boolean avoided;

  /** Whether any receiver reported its data at the last check. */
  boolean active;

  /** When it was last active. */
  long activeAtNanos = Long.MIN_VALUE;

  /**
   * Whether it is assumed to pause for slow receivers, because it has been active during this
   * sender's current pause. Otherwise it may be down, and repeated pauses must not keep restarting
   * its deadlines.
   */
  boolean paused;

  /** When it would have delivered its last run at the slowest pace that is tolerated. */
  long paceNanos = Long.MIN_VALUE;

  /** Its oldest run that had not arrived at the last check, or null. */
  AssignedRun oldest;

  /** The size of its runs that had not arrived at the last check. */
  long missingBytes;

  /** Whether it has been holding up the link since an earlier check. */
  boolean blocking;

  SenderState(int id) {
    this.id = id;
  }
}
