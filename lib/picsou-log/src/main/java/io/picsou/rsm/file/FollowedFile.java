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
 * modification time has changed.
 */
final class FollowedFile implements AutoCloseable {
  private final Path path;
  private final FileChannel channel;
  private final Object key;
  private final LogCheckpoint startPosition;
  private LogScanner scanner;
  private boolean atEnd;

  /** The file's attributes from before the last read that reached its end, or null if unknown. */
  private Stamp stamp;

  /** Size and time of the last change. */
  private record Stamp(long size, FileTime modified) {}

  private FollowedFile(Path path, FileChannel channel, Object key, LogCheckpoint startPosition) {
    this.path = path;
    this.channel = channel;
    this.key = key;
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
      Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      return new FollowedFile(path, channel, key, startPosition);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Returns the next entries without waiting, or null if the file has no more yet. */
  Frame next(int maxBytes) throws IOException {
    Stamp now = atEnd ? readStamp() : null;
    if (atEnd && now.equals(stamp)) {
      return null;
    }
    Frame frame = ensureScanner() ? readFrame(maxBytes) : null;
    atEnd = frame == null;
    stamp = now;
    return frame;
  }

  /** Returns the byte offset after the last returned record. */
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
      throw truncated(scanner.nextSequence() - 1);
    }
    return frame == null ? null : frame.slice(Math.max(frame.first(), after + 1), frame.last());
  }

  private boolean ensureScanner() throws IOException {
    if (scanner == null) {
      if (LogHeader.isComplete(channel, path)) {
        LogCheckpoint start =
            startPosition.isValidFor(channel) ? startPosition : usableCheckpoint();
        scanner = new LogScanner(path, channel, start.offset(), start.sequence() + 1);
      } else if (startPosition.sequence() > 0) {
        throw truncated(0);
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
      if (Objects.equals(found.fileKey(), key)) {
        return new Stamp(found.size(), found.lastModifiedTime());
      }
      throw gone("replaced by another file");
    } catch (NoSuchFileException e) {
      throw gone("removed");
    }
  }

  private RsmException gone(String how) {
    return RsmException.fatal(
        "%s was %s while it was being read; if the new log continues the old one, start the reader again"
            .formatted(path, how));
  }

  private RsmException truncated(long last) {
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
