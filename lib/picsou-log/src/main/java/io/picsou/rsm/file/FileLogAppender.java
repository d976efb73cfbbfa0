package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.log.LockFile;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends entries to a log file or a directory of segments, and holds the lock that makes it the
 * only writer. Opening it finds the last intact record, truncates any torn tail, and ensures that
 * all remaining entries are on disk.
 *
 * <p>Not thread-safe. After a failed write or sync, nothing more can be appended, because the
 * content of the disk is unknown until the log is opened again.
 */
public final class FileLogAppender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileLogAppender.class);

  /** Small frames are buffered up to this size before they are written. */
  static final int BUFFER_BYTES = 256 << 10;

  /**
   * A checkpoint is saved after this many durable bytes, and on close. The next writer reads and
   * rewrites everything after the checkpoint.
   */
  private static final long CHECKPOINT_EVERY_BYTES = 64 << 20;

  static final long DEFAULT_SEGMENT_BYTES = 128 << 20;

  private final Path path;
  private final Disk disk;
  private final LockFile lock;
  private final boolean segmented;
  private final long segmentBytes;
  private final TornTail cut;
  private final DuplicateCheck duplicates;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

  /** The log itself, or its last segment. */
  private Path file;

  private FileChannel channel;
  private WrittenFile written;

  /** The size of the file including the buffer. */
  private long size;

  private long last;
  private boolean hasGaps;
  private LogCheckpoint durable;
  private LogCheckpoint saved;
  private boolean failed;

  private FileLogAppender(Path path, long segmentBytes, Disk disk, LockFile lock)
      throws IOException {
    this.path = path;
    this.disk = disk;
    this.lock = lock;
    this.duplicates = new DuplicateCheck(path, FileFormat.RECORDS);
    this.segmented = Files.isDirectory(path);
    this.segmentBytes = segmentBytes == 0 ? DEFAULT_SEGMENT_BYTES : segmentBytes;
    Long base = segmented ? Segments.bases(path).pollLast() : null;
    this.cut = openFile(base == null ? 1 : base);
  }

  /**
   * Opens a log for appending, creating it as a single file if necessary. Its parent directory must
   * exist. If the path is a directory, the log consists of segments of 128 MiB.
   *
   * @throws CorruptLogException if it is corrupt before its end
   * @throws RsmException if it has another writer, is not a log file, or cannot be written
   */
  public static FileLogAppender open(Path path) {
    return open(path, 0);
  }

  /**
   * Like {@link #open(Path)}, but creates a new log as a directory of segments.
   *
   * @param segmentBytes the maximum size of a segment with more than one entry, or 0 for the
   *     behavior of {@link #open(Path)}
   * @throws RsmException also if the log exists as a single file
   */
  public static FileLogAppender open(Path path, long segmentBytes) {
    return open(path, segmentBytes, Disk.LOCAL);
  }

  static FileLogAppender open(Path path, long segmentBytes, Disk disk) {
    if (segmentBytes < 0) {
      throw new IllegalArgumentException("the segment size " + segmentBytes + " is below 0");
    }
    try {
      if (segmentBytes > 0 || Files.isDirectory(path)) {
        Segments.prepare(path, disk);
      }
      LockFile lock = LogLocks.acquire(path);
      try {
        disk.adopt(path);
        return new FileLogAppender(path, segmentBytes, disk, lock);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new RsmException("cannot open log " + path + " for appending: " + e, true, e);
    }
  }

  /** Creates or recovers the file to append to. Returns the torn tail that was cut off, or null. */
  private TornTail openFile(long base) throws IOException {
    file = segmented ? Segments.file(path, base) : path;
    channel = disk.open(file, CREATE, READ, WRITE);
    try {
      LogRecovery.End end = LogRecovery.recover(file, base, channel, disk);
      if (end.tail() != null) {
        LOG.warn("{}: cut off a {}", file, end.tail());
      }
      written = WrittenFile.of(file);
      last = end.last();
      size = end.offset();
      hasGaps = end.hasGaps();
      durable = new LogCheckpoint(last, size);
      saved = size == LogHeader.BYTES ? durable : LogCheckpoint.START;
      return end.tail();
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** The sequence of the last entry appended, durable or not; 0 in an empty log. */
  public long last() {
    return last;
  }

  /** The torn tail that was cut off when the log was opened. */
  public Optional<TornTail> cutTail() {
    return Optional.ofNullable(cut);
  }

  /**
   * Appends a frame, which must either continue the log or start a snapshot after a gap. It may
   * stay buffered until {@link #flush} or {@link #force}.
   *
   * @throws RsmException if the frame leaves any other gap, or the file cannot be written
   */
  public void append(Frame run) {
    requireHealthy();
    boolean gap = run.first() > last + 1 && EntryCodec.decodeAt(run.bytes(), 0).isStart();
    if (!gap && run.first() != last + 1) {
      throw RsmException.fatal(
          "cannot append entry %s to %s, whose last entry is %s: entries must continue the log"
              .formatted(run.first(), path, last));
    }
    Frame rest = run;
    while (segmented && size + rest.sizeBytes() > segmentBytes) {
      int count = entriesThatFit(rest);
      if (count == rest.count()) {
        break;
      }
      if (count > 0) {
        write(rest.slice(rest.first(), rest.first() + count - 1));
        rest = rest.slice(last + 1, rest.last());
      }
      attempt("start a new segment of", this::roll);
    }
    write(rest);
  }

  /** Fails if a frame has an entry that differs from the one with its number in this log. */
  void requireSameLog(Frame run) {
    if (run.first() <= last) {
      flush();
      requireUntouched();
      duplicates.verify(run, last, size);
    }
  }

  /** Segments are cut by entries and not by frames, so that equal logs have equal files. */
  private int entriesThatFit(Frame run) {
    int count = 0;
    for (int at = 0; at < run.sizeBytes(); at += run.sizeAt(at), count++) {
      if (size + at > LogHeader.BYTES && size + at + run.sizeAt(at) > segmentBytes) {
        break;
      }
    }
    return count;
  }

  private void roll() throws IOException {
    drainAndForce();
    requireUntouched();
    channel.close();
    disk.delete(LogCheckpoint.file(file));
    openFile(last + 1);
  }

  /** Fails if another program has deleted, truncated or replaced the file. */
  public void requireUntouched() {
    written.require(size - buffer.position(), durable.sequence());
  }

  private void write(Frame run) {
    if (run.first() > last + 1) {
      allowGaps();
    }
    size += run.sizeBytes();
    ByteBuffer bytes = run.bytes();
    int end = bytes.limit();
    while (bytes.position() < end) {
      bytes.limit(Math.min(end, bytes.position() + buffer.remaining()));
      buffer.put(bytes);
      if (!buffer.hasRemaining()) {
        flush();
      }
    }
    last = run.last();
  }

  /** Raises the file's format version before its first gap is written. */
  private void allowGaps() {
    if (!hasGaps) {
      attempt(
          "write to",
          () -> {
            FileBytes.write(channel, LogHeader.encode(LogHeader.VERSION_WITH_GAPS), 0);
            channel.force(false);
          });
      hasGaps = true;
    }
  }

  /** Writes all appended entries to the operating system, which makes them visible to readers. */
  public void flush() {
    attempt("write to", this::drain);
  }

  /** Makes everything appended durable. */
  public void force() {
    attempt("sync", this::drainAndForce);
  }

  private void drain() throws IOException {
    buffer.flip();
    while (buffer.hasRemaining()) {
      channel.write(buffer);
    }
    buffer.clear();
  }

  private void drainAndForce() throws IOException {
    drain();
    channel.force(false);
    durable = new LogCheckpoint(last, channel.position());
    if (durable.offset() - saved.offset() >= CHECKPOINT_EVERY_BYTES) {
      saveCheckpoint();
    }
  }

  /**
   * Saves the checkpoint. A failure is only logged, because it merely slows down the next start.
   */
  private void saveCheckpoint() {
    if (!durable.equals(saved)) {
      try {
        durable.save(file, disk);
        saved = durable;
      } catch (IOException e) {
        LOG.warn(
            "{}: cannot save its checkpoint, so the next start takes longer: {}", path, "" + e);
      }
    }
  }

  private void attempt(String what, Step step) {
    requireHealthy();
    failed = true;
    try {
      step.run();
      failed = false;
    } catch (IOException e) {
      throw new RsmException(
          ("cannot %s log %s: %s. Entries up to %s are safe. Free disk space or repair the"
                  + " disk, then restart")
              .formatted(what, path, e, durable.sequence()),
          false,
          e);
    }
  }

  private void requireHealthy() {
    if (failed) {
      throw RsmException.fatal(
          "nothing more is written to log %s, because an earlier write failed; entries up to %s are safe"
              .formatted(path, durable.sequence()));
    }
  }

  /**
   * Flushes, releases the lock and closes the file. It does not sync; call {@link #force} first for
   * that.
   */
  @Override
  public void close() {
    try (lock;
        FileChannel open = channel) {
      if (open.isOpen() && !failed) {
        drain();
        saveCheckpoint();
      }
    } catch (IOException e) {
      throw new RsmException("cannot close log " + path + ": " + e, false, e);
    }
  }

  /** One write or sync of the file. */
  private interface Step {
    void run() throws IOException;
  }
}
