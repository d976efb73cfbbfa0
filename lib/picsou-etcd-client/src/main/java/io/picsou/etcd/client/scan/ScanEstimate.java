package io.picsou.etcd.client.scan;

import java.time.Duration;
import java.util.Locale;

/** Estimates the remaining time of a scan from its rate so far. Not thread-safe. */
public final class ScanEstimate {
  private final long beginNanos;
  private long done;

  public ScanEstimate(long nowNanos) {
    this.beginNanos = nowNanos;
  }

  /** Records that this many more keys have been read. */
  public void done(long keys) {
    done += keys;
  }

  /**
   * Describes the estimate for users.
   *
   * @param left how many keys remain; negative if that is unknown
   * @return null if there is no estimate yet
   */
  public String text(long left, long nowNanos) {
    if (left < 0 || done == 0) {
      return null;
    }
    Duration time = Duration.ofNanos((long) ((double) (nowNanos - beginNanos) / done * left));
    String unit =
        time.toMinutes() < 2 ? time.toSeconds() + 1 + " s" : time.toMinutes() + 1 + " min";
    return String.format(Locale.ROOT, "about %,d keys or %s are left", left, unit);
  }
}
