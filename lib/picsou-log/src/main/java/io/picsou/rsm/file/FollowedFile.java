package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;

/**
 * An open log file that may grow. At the end of the file, it reads again only after the size or
 * modification time has changed. Not thread-safe.
 */
final class FollowedFile implements AutoCloseable {
  private final Path path;
  private final FileChannel channel;

  /** Identifies the opened file, to detect its replacement. Null if the file system has no keys. */
  private final Object fileKey;

  private final LogCheckpoint startPosition;

  /** Null until the header of the file is complete. */
  private LogScanner scanner;

  private boolean atEnd;

  /** The file's attributes from before the last read that reached its end, or null if unknown. */
  private Stamp stamp;

  /** Size and time of the last change. */
  private record Stamp(long size, FileTime modified) {}

  private FollowedFile(
      Path path, FileChannel channel, Object fileKey, LogCheckpoint startPosition) {
    this.path = path;
    this.channel = channel;
    this.fileKey = fileKey;
    this.startPosition = startPosition;
  }

  /**
   * Opens a log for reading after a position. If the position's byte offset is wrong, the reader
   * scans from the writer's checkpoint or from the start.
   *
   * @throws NoSuchFileException if there is no such file
   */
  static FollowedFile open(Path path, LogCheckpoint startPosition) throws IOException {
    FileChannel channel = FileChannel.open(path, READ);
    try {
      Object fileKey = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      return new FollowedFile(path, channel, fileKey, startPosition);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Returns the next entries without waiting, or null if the file has no more yet.
   *
   * @throws RsmException if the file was removed or replaced, or ends before the start position
   */
  Frame next(int maxBytes) throws IOException {
    Stamp currentStamp = atEnd ? readStamp() : null;
    if (atEnd && currentStamp.equals(stamp)) {
      return null;
    }
    Frame frame = ensureScanner() ? readFrame(maxBytes) : null;
    atEnd = frame == null;
    stamp = currentStamp;
    return frame;
  }

  /**
   * Returns the byte offset after the last returned record, or 0 until the header has been read.
   */
  long offset() {
    return scanner == null ? 0 : scanner.offset();
  }

  /** Returns the torn tail that the last read found, or null. */
  TornTail tail() {
    return scanner == null ? null : scanner.tail();
  }

  private Frame readFrame(int maxBytes) throws IOException {
    long after = startPosition.sequence();
    Frame frame = scanner.next(maxBytes);
    while (frame != null && frame.last() <= after) {
      frame = scanner.next(maxBytes);
    }
    if (scanner.nextSequence() <= after) {
      throw truncatedException(scanner.nextSequence() - 1);
    }
    return frame == null ? null : frame.slice(Math.max(frame.first(), after + 1), frame.last());
  }

  /** Creates the scanner if necessary. Returns false while the header is incomplete. */
  private boolean ensureScanner() throws IOException {
    if (scanner == null) {
      if (LogHeader.isComplete(channel, path)) {
        LogCheckpoint start =
            startPosition.isValidFor(channel) ? startPosition : usableCheckpoint();
        scanner = new LogScanner(path, channel, start.offset(), start.sequence() + 1);
      } else if (startPosition.sequence() > 0) {
        throw truncatedException(0);
      }
    }
    return scanner != null;
  }

  private LogCheckpoint usableCheckpoint() throws IOException {
    LogCheckpoint saved = LogCheckpoint.load(path, channel);
    return saved.sequence() <= startPosition.sequence() ? saved : LogCheckpoint.START;
  }

  private Stamp readStamp() throws IOException {
    try {
      BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
      if (Objects.equals(found.fileKey(), fileKey)) {
        return new Stamp(found.size(), found.lastModifiedTime());
      }
      throw goneException("replaced by another file");
    } catch (NoSuchFileException e) {
      throw goneException("removed");
    }
  }

  private RsmException goneException(String how) {
    return RsmException.fatal(
        "%s was %s while it was being read; if the new log continues the old one, start the reader again"
            .formatted(path, how));
  }

  private RsmException truncatedException(long last) {
    return RsmException.fatal(
        ("%s ends at entry %d, but entries up to %d were read from it before: it was cut or"
                + " replaced; restore it, or reset the reader's position")
            .formatted(path, last, startPosition.sequence()));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
