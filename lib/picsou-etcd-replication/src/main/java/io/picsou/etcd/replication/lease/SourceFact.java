package io.picsou.etcd.replication.lease;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.StoredNumber;

/**
 * A standby is promoted when its source may be lost, and cannot be asked any more. The promotion
 * must still raise the revision above all that clients have seen, and report how old the copy is.
 *
 * <p>The standby therefore records these numbers about its source while it replicates, each as a
 * {@link StoredNumber}.
 */
public enum SourceFact {
  /**
   * A log's sequence number minus the source revision of the same entry. A new etcd cluster is at
   * revision 1, so entry 1 is revision 2, and the shift is -1: the checkpoint 41 means revision 42.
   * A log that begins after revision 812 has the shift -812.
   */
  SHIFT,
  /** A revision that the source has reached. A mirror updates it while it lags. */
  REVISION,
  /** The size of the source's database in bytes. */
  SIZE,
  /**
   * The standby has all writes that the source had acknowledged at this time, in milliseconds since
   * the epoch. It is 0 once heartbeats are turned off.
   */
  TIME,
  /**
   * 1 if the source is itself a standby, whose keys have no leases that could be replicated.
   * Otherwise it is 0 or absent.
   */
  STANDBY;

  /**
   * Values from this one on are not revisions. A snapshot after a gap renumbers the log with
   * sequence numbers above the current time in microseconds.
   */
  public static final long RENUMBERED = 1_000_000_000_000_000L;

  /**
   * Returns the source revision of a log's entry, or 0 if it is unknown.
   *
   * @param shift the recorded {@link #SHIFT}, or null if the log has not sent it. In that case the
   *     default of {@code etcd.base.revision} is assumed
   */
  public static long revisionOf(long sequence, Long shift) {
    long revision = shift == null ? sequence + 1 : sequence - shift;
    return revision < 1 || revision >= RENUMBERED ? 0 : revision;
  }

  /**
   * Returns the fact that the mirror or the sink of a checkpoint keeps about the source's revision.
   */
  public static SourceFact aboutRevisions(ByteString checkpointKey) {
    return LeaseKeys.isMirror(checkpointKey) ? REVISION : SHIFT;
  }

  /** Returns the meaning of {@link #STANDBY}, which may be null. */
  public static boolean isTrue(Long number) {
    return number != null && number == 1;
  }
}
