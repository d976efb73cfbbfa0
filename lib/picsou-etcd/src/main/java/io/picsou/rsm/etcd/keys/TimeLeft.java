package io.picsou.rsm.etcd.keys;

import java.time.Duration;
import java.util.Locale;

/** Says how long reading keys still takes, from how fast it went so far. Not thread-safe. */
public final class TimeLeft {
  private final long beginNanos;
  private long done;

  public TimeLeft(long nowNanos) {
    this.beginNanos = nowNanos;
  }

  /** So many keys more are done. */
  public void done(long keys) {
    done += keys;
  }

  /**
   * A few words for users.
   *
   * @param left how many keys are left; negative if that is not known
   * @return null if nothing can be said yet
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
