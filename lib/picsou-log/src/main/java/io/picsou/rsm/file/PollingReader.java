package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.internal.ResumableFileReader;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for new entries by polling, which also works on network file systems. */
abstract class PollingReader implements ResumableFileReader {
  /**
   * The bounds of the time between two polls of the file, which doubles while there is nothing new.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final CountDownLatch closed = new CountDownLatch(1);

  /** Reads the next entries without waiting. */
  abstract Frame poll(int maxBytes) throws InterruptedException;

  /** Closes the open files. Any thread may call it. */
  abstract void closeFiles();

  @Override
  public final Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    long limit = TimeUnit.NANOSECONDS.convert(timeout);
    long pause = MIN_PAUSE_NANOS;
    Frame frame = poll(maxBytes);
    while (frame == null) {
      long left = limit - (System.nanoTime() - start);
      if (left <= 0 || closed.await(Math.min(pause, left), TimeUnit.NANOSECONDS)) {
        return null;
      }
      pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
      frame = poll(maxBytes);
    }
    return frame;
  }

  final boolean isClosed() {
    return closed.getCount() == 0;
  }

  @Override
  public final void close() {
    closed.countDown();
    closeFiles();
  }
}
