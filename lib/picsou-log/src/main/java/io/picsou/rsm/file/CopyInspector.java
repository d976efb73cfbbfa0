package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.log.CopyState;
import io.picsou.log.FileBytes;
import io.picsou.log.FileOffset;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;

/** Examines the end of a copy, without its lock and without changing it. */
final class CopyInspector {
  private CopyInspector() {}

  /** Implements {@link LogFiles#inspect}. */
  static Optional<CopyState> inspect(Path log, FileFormat format) throws IOException {
    boolean isSegmented = Files.isDirectory(log);
    Long base = isSegmented ? Segments.bases(log).pollLast() : Long.valueOf(1);
    if (base == null) {
      return Optional.empty();
    }
    Path file = isSegmented ? Segments.file(log, base) : log;
    long checkpointBytes = checkpointBytes(file, format);
    try (FileChannel channel = FileChannel.open(file, READ)) {
      long bytes = channel.size();
      boolean isTorn =
          bytes > 0
              && (format == FileFormat.LINES
                  ? !endsWithLine(channel, bytes)
                  : hasTornTail(file, channel, base));
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(
          new CopyState(
              file,
              found.fileKey(),
              found.size(),
              found.lastModifiedTime(),
              checkpointBytes,
              isTorn || found.size() != bytes,
              isInstalled(file, found.lastModifiedTime())));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /**
   * A rename sets the checkpoint's change time. So does chmod or a new hard link, which keep its
   * file key.
   */
  private static boolean isInstalled(Path file, FileTime modified) throws IOException {
    try {
      FileTime changed = (FileTime) Files.getAttribute(LogCheckpoint.file(file), "unix:ctime");
      return changed.compareTo(modified) >= 0;
    } catch (NoSuchFileException | UnsupportedOperationException e) {
      return false;
    }
  }

  private static long checkpointBytes(Path file, FileFormat format) throws IOException {
    Optional<Long> bytes =
        format == FileFormat.LINES
            ? StoredOffset.load(LogCheckpoint.file(file)).map(FileOffset::position)
            : LogCheckpoint.read(file).map(LogCheckpoint::offset);
    return bytes.orElse(0L);
  }

  private static boolean endsWithLine(FileChannel channel, long bytes) throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    FileBytes.read(channel, last, bytes - 1);
    return last.get(0) == '\n';
  }

  private static boolean hasTornTail(Path file, FileChannel channel, long base) throws IOException {
    try {
      if (!LogHeader.isComplete(channel, file)) {
        return true;
      }
      LogScanner scanner =
          LogSearch.scannerBefore(
              Long.MAX_VALUE, file, channel, base, Long.MAX_VALUE, channel.size());
      while (scanner.next(LogScanner.BLOCK_BYTES) != null) {
        // Only the end matters.
      }
      return scanner.tail() != null;
    } catch (ReplacedLogException e) {
      return true;
    } catch (RsmException e) {
      return false; // A writer refuses a corrupt file, and truncates nothing.
    }
  }
}
