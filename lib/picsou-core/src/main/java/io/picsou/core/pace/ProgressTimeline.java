package io.picsou.core.pace;

/**
 * Records when an increasing value first reached each level. It keeps at most {@link #MAX_POINTS}
 * points: close points are merged, and every second point is dropped when it is full. Both can make
 * a reported time later than the real one, but never earlier.
 */
public final class ProgressTimeline {
  static final int MAX_POINTS = 64;

  /** The time that is reported for a value that has not been reached. */
  public static final long NEVER = Long.MAX_VALUE;

  private final long resolutionNanos;
  private final long[] values = new long[MAX_POINTS];
  private final long[] seenAtNanos = new long[MAX_POINTS];
  private int size;

  public ProgressTimeline(long resolutionNanos) {
    this.resolutionNanos = resolutionNanos;
  }

  /** Records that the value is now at least this high. */
  public void record(long value, long nowNanos) {
    if (size > 0 && value - values[size - 1] <= 0) {
      return;
    }
    if (size > 1 && nowNanos - seenAtNanos[size - 2] < resolutionNanos) {
      size--;
    } else if (size == MAX_POINTS) {
      dropEverySecondPoint();
    }
    values[size] = value;
    seenAtNanos[size++] = nowNanos;
  }

  /** Returns since when the value has been at least this high, or {@link #NEVER}. */
  public long sinceNanos(long value) {
    for (int i = 0; i < size; i++) {
      if (values[i] - value >= 0) {
        return seenAtNanos[i];
      }
    }
    return NEVER;
  }

  /** Returns the value that had been reached {@code agoNanos} ago, or 0. */
  public long valueAt(long agoNanos, long nowNanos) {
    for (int i = size - 1; i >= 0; i--) {
      if (nowNanos - seenAtNanos[i] >= agoNanos) {
        return values[i];
      }
    }
    return 0;
  }

  private void dropEverySecondPoint() {
    size /= 2;
    for (int i = 0; i < size; i++) {
      values[i] = values[2 * i + 1];
      seenAtNanos[i] = seenAtNanos[2 * i + 1];
    }
  }
}
