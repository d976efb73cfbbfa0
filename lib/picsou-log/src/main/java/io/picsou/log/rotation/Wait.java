package io.picsou.log.rotation;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A wait that begins again whenever its cause changes. Not thread-safe. */
public final class Wait {
  private final Duration time;
  private final LongSupplier nanoTime;
  private Object cause;
  private long sinceNanos;

  /** Creates a wait that has not begun. */
  public Wait(Duration time, LongSupplier nanoTime) {
    this.time = time;
    this.nanoTime = nanoTime;
  }

  /** Returns whether all calls have had this cause for the whole time. */
  public boolean hasEnded(Object present) {
    if (!present.equals(cause)) {
      cause = present;
      sinceNanos = nanoTime.getAsLong();
    }
    return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
  }
}
