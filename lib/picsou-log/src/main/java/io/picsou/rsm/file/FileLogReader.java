package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import io.picsou.rsm.CommittedLogReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads a log file or a directory of segments, and follows it as it grows. Every record is verified
 * before it is returned. If the last record is incomplete, the reader waits for the rest.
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

  private final LogFollower follower;

  private FileLogReader(LogFollower follower) {
    this.follower = follower;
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
    return open(path, after, offset, FileReaderOptions.plain(ifMissing));
  }

  private static FileLogReader open(Path path, long after, long offset, FileReaderOptions options) {
    if (after < 0 || offset < 0) {
      throw new IllegalArgumentException("negative position: entry " + after + ", byte " + offset);
    }
    FileOffset start = new FileOffset(after, offset, FileOffset.NO_CHECKSUM);
    return new FileLogReader(new LogFollower(path, FileFormat.RECORDS, start, options));
  }

  /**
   * Like {@link #open(Path, long)}, but syncs the file before it returns an entry. Use it to
   * replicate a log, because other readers may return entries that a power failure removes.
   */
  public static FileLogReader openDurable(Path path, long after) {
    return open(path, after, 0, FileReaderOptions.durable());
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    return follower.read(maxBytes, timeout);
  }

  /**
   * Returns the byte offset after the last returned entry in its file or segment, for use in a
   * source offset. The last returned frame ends exactly there.
   */
  public long offset() {
    return follower.position();
  }

  /**
   * Returns the bytes that the last poll found after the last intact record. They may be an append
   * in progress.
   */
  public Optional<TornTail> tornTail() {
    return Optional.ofNullable(follower.tail());
  }

  @Override
  public String outage() {
    return follower.outage();
  }

  @Override
  public void close() {
    follower.close();
  }
}
