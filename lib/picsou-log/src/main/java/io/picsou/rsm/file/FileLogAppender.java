package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends entries to a log file, and holds the lock that makes it the only writer. Opening it finds
 * the last intact record, truncates any torn tail, and ensures that all remaining entries are on
 * disk.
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

  private final Path path;
  private final Disk disk;
  private final LogLock lock;
  private final FileChannel channel;
  private final TornTail cut;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private long last;
  private boolean hasGaps;
  private LogCheckpoint durable;
  private LogCheckpoint saved;
  private boolean failed;

  private FileLogAppender(
      Path path, Disk disk, LogLock lock, FileChannel channel, LogRecovery.End end) {
    this.path = path;
    this.disk = disk;
    this.lock = lock;
    this.channel = channel;
    this.last = end.last();
    this.hasGaps = end.hasGaps();
    this.durable = new LogCheckpoint(end.last(), end.offset());
    this.saved = LogCheckpoint.START;
    this.cut = end.tail();
  }

  /**
   * Opens a log for appending, creating it if necessary. Its directory must exist.
   *
   * @throws CorruptLogException if it is corrupt before its end
   * @throws RsmException if it has another writer, is not a log file, or cannot be written
   */
  public static FileLogAppender open(Path path) {
    return open(path, Disk.LOCAL);
  }

  static FileLogAppender open(Path path, Disk disk) {
    try {
      LogLock lock = LogLock.acquire(path);
      try {
        return open(path, disk, lock);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new RsmException("cannot open log " + path + " for appending: " + e, true, e);
    }
  }

  private static FileLogAppender open(Path path, Disk disk, LogLock lock) throws IOException {
    FileChannel channel = disk.open(path, CREATE, READ, WRITE);
    try {
      LogRecovery.End end = LogRecovery.recover(path, channel, disk);
      if (end.tail() != null) {
        LOG.warn("{}: cut off a {}", path, end.tail());
      }
      return new FileLogAppender(path, disk, lock, channel, end);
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
    if (gap) {
      allowGaps();
    } else if (run.first() != last + 1) {
      throw RsmException.fatal(
          "cannot append entry %d to %s, whose last entry is %d: entries must continue the log"
              .formatted(run.first(), path, last));
    }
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

  /**
   * Raises the file's format version before its first gap is written, so that older releases refuse
   * to read it.
   */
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
        durable.save(path, disk);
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
          ("cannot %s log %s: %s. Entries up to %d are safe. Free disk space or repair the"
                  + " disk, then restart")
              .formatted(what, path, e, durable.sequence()),
          false,
          e);
    }
  }

  private void requireHealthy() {
    if (failed) {
      throw RsmException.fatal(
          "nothing more is written to log %s, because an earlier write failed; entries up to %d are safe"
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
        channel) {
      if (channel.isOpen() && !failed) {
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
