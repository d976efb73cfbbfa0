package io.picsou.etcd.replication.lease;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * The form in which a heartbeat travels through a log: a {@link TtlTable} that gives the lease ID 0
 * the time in seconds since the epoch, as in {@code 0:1798441200}. If the source is itself a
 * standby, the table also gives the ID -1 the value 1.
 *
 * <p>A header of its own would make the entries of old and new replicas differ during an upgrade.
 * It cannot be mistaken for leases, because etcd never chooses these lease IDs.
 */
public final class Heartbeat {
  /** The time of the last heartbeat of a log, which makes the age of its copies unknown. */
  public static final long OFF = 0;

  static final long LEASE = 0;
  static final long STANDBY_LEASE = -1;

  private static final String OF_STANDBY = "," + TtlTable.encode(Map.of(STANDBY_LEASE, 1L));
  private static final Pattern FORM = Pattern.compile(LEASE + ":[0-9]+(" + OF_STANDBY + ")?");

  /** Stands for {@link #OFF}, because a table cannot hold 0. */
  private static final long OFF_SECONDS = 1;

  private Heartbeat() {}

  /** Returns the table for a time in milliseconds since the epoch, which is rounded down. */
  public static String encode(long millis) {
    return TtlTable.encode(Map.of(LEASE, Math.max(OFF_SECONDS, millis / 1_000)));
  }

  /** Like {@link #encode(long)}, for a source that may be a standby. */
  public static String encode(long millis, boolean isStandby) {
    return encode(millis) + (isStandby ? OF_STANDBY : "");
  }

  /** Returns whether a table holds nothing but a heartbeat. */
  static boolean isHeartbeat(String table) {
    return FORM.matcher(table).matches();
  }

  /** Returns the time in milliseconds for the value of {@link #LEASE} in a table. */
  static long millis(long seconds) {
    return seconds == OFF_SECONDS ? OFF : seconds * 1_000;
  }
}
