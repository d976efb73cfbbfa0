package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.log.ReachedEnds;
import io.picsou.log.ResumableFileReader;
import io.picsou.rsm.RsmException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for new entries by polling, which also works on network file systems. */
abstract class PollingReader implements ResumableFileReader {
  /** How often an idle reader makes a network file system discard the file's cached size. */
  static final Duration REVALIDATION_INTERVAL = Duration.ofSeconds(1);

  /** How long a running connector waits for a program that is writing its file again. */
  static final Duration REWRITE_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The bounds of the time between two polls of the file, which doubles while there is nothing new.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  final Path path;
  final EndCounter ends = new EndCounter();

  private final CountDownLatch closed = new CountDownLatch(1);

  PollingReader(Path path) {
    this.path = path;
  }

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

  @Override
  public final ReachedEnds reachedEnds() {
    return ends.reached();
  }

  /**
   * Reports a failed poll as an interruption, or as an error that the caller may retry.
   *
   * @param last names the last entry that was read
   */
  final void throwUnlessClosed(IOException failure, String last) throws InterruptedException {
    if (failure instanceof ClosedByInterruptException) {
      Thread.interrupted();
      throw (InterruptedException)
          new InterruptedException("while reading " + path).initCause(failure);
    }
    if (!isClosed()) {
      throw new RsmException(
          "cannot read %s after %s: %s".formatted(path, last, failure), true, failure);
    }
  }

  /** Closes a file, unless it is null. */
  final void release(Closeable file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw new RsmException("cannot close " + path + ": " + e, false, e);
    }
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
