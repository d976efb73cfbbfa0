package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a log file and follows it as it grows. Every record is verified before it is returned. If
 * the last record is incomplete, the reader waits for the rest.
 *
 * <p>Only one thread may read, but any thread may call {@link #close}, {@link #tornTail} and {@link
 * #offset}. The reader remains usable after an interrupt in {@link #read}.
 */
public final class FileLogReader implements CommittedLogReader {
  /** What to do when there is no such file. */
  public enum IfMissing {
    /** Wait for it as for more entries. */
    WAIT,
    /** Fail in {@link #read}. */
    FAIL
  }

  private static final Logger LOG = LoggerFactory.getLogger(FileLogReader.class);

  /**
   * The bounds of the time between two polls of the file, which doubles while there is nothing new.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Path path;
  private final IfMissing ifMissing;
  private final TornTailTracker tailTracker;
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * The position after the last returned entry. Until the first read, its byte offset is only a
   * hint.
   */
  private volatile LogCheckpoint position;

  private volatile FollowedFile file;
  private boolean missing;

  private FileLogReader(Path path, LogCheckpoint position, IfMissing ifMissing) {
    this.path = path;
    this.position = position;
    this.ifMissing = ifMissing;
    this.tailTracker = new TornTailTracker(path);
  }

  /**
   * Creates a reader that starts after a sequence number, or at the beginning for 0. It waits if
   * the file does not exist.
   */
  public static FileLogReader open(Path path, long after) {
    return open(path, after, 0, IfMissing.WAIT);
  }

  /**
   * Creates a reader that starts after a sequence number. The first {@link #read} opens the file.
   *
   * @param after the last entry that was already read, or 0 for none
   * @param offset the value of {@link #offset} after that entry was returned. If it is wrong or 0,
   *     the first {@link #read} has to scan the file
   * @param ifMissing what to do if the file does not exist
   */
  public static FileLogReader open(Path path, long after, long offset, IfMissing ifMissing) {
    if (after < 0 || offset < 0) {
      throw new IllegalArgumentException("negative position: entry " + after + ", byte " + offset);
    }
    LogCheckpoint position = after == 0 ? LogCheckpoint.START : new LogCheckpoint(after, offset);
    return new FileLogReader(path, position, ifMissing);
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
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

  /**
   * Returns the byte offset after the last returned entry, for use in a source offset. The last
   * returned frame ends exactly there.
   */
  public long offset() {
    return position.offset();
  }

  /**
   * Returns the bytes that the last poll found after the last intact record. They may be an append
   * in progress.
   */
  public Optional<TornTail> tornTail() {
    return Optional.ofNullable(tailTracker.tail());
  }

  @Override
  public String outage() {
    return missing ? "log " + path + " does not exist yet" : null;
  }

  /** Reads the next entries without waiting. */
  private Frame poll(int maxBytes) throws InterruptedException {
    try {
      if (!openFile()) {
        return null;
      }
      Frame frame = file.next(maxBytes);
      if (frame == null) {
        tailTracker.observe(file.tail(), System.nanoTime());
      } else {
        tailTracker.observe(null, 0);
        position = new LogCheckpoint(frame.last(), file.offset());
      }
      return frame;
    } catch (ClosedByInterruptException e) {
      file = null;
      Thread.interrupted();
      throw (InterruptedException) new InterruptedException("while reading " + path).initCause(e);
    } catch (ClosedChannelException e) {
      if (isClosed()) {
        return null;
      }
      throw unreadable(e);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private boolean openFile() throws IOException {
    if (file == null && !isClosed()) {
      try {
        file = FollowedFile.open(path, position);
        missing = false;
      } catch (NoSuchFileException e) {
        handleMissingFile();
      }
    }
    if (file != null && isClosed()) {
      file.close();
      return false;
    }
    return file != null;
  }

  private void handleMissingFile() {
    if (ifMissing == IfMissing.FAIL) {
      throw RsmException.fatal("log " + path + " does not exist; check file.path");
    }
    if (!missing) {
      LOG.info("{} does not exist yet; waiting for it", path);
      missing = true;
    }
  }

  private RsmException unreadable(IOException e) {
    return new RsmException(
        "cannot read %s after entry %d: %s".formatted(path, position.sequence(), e), true, e);
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  @Override
  public void close() {
    closed.countDown();
    FollowedFile open = file;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        throw new RsmException("cannot close " + path + ": " + e, false, e);
      }
    }
  }
}
