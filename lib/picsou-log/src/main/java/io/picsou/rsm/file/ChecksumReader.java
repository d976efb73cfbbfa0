package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.log.FileOffset;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes a {@link RunningChecksum} by reading a log from its beginning. For deleted segments, it
 * uses the checksum that a trim has saved.
 */
final class ChecksumReader {
  private static final Logger LOG = LoggerFactory.getLogger(ChecksumReader.class);

  private ChecksumReader() {}

  /** Returns the file in which a trim saves the checksum of the deleted segments. */
  static Path savedFile(Path log) {
    return log.resolve("sum");
  }

  /** Returns the checksum up to an entry, unless earlier entries are gone or damaged. */
  static Optional<RunningChecksum> upTo(Path log, FileFormat format, long last) {
    try {
      RunningChecksum start = RunningChecksum.after(0);
      if (Files.exists(savedFile(log)) && !Files.exists(Segments.file(log, 1))) {
        start = RunningChecksum.parse(Files.readString(savedFile(log), ISO_8859_1).strip());
      }
      return extend(start, log, format, last);
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("{} cannot be read", savedFile(log), e);
      return Optional.empty();
    }
  }

  /**
   * Fails if the entries before an offset are {@link RepeatedEntries repeated}, and the whole log
   * contradicts the checksum that was stored with it.
   */
  static void verify(Path log, FileFormat format, FileOffset offset, RunningChecksum stored) {
    boolean differs;
    try {
      if (stored.origin() > 0
          || !offset.hasChecksum()
          || !RepeatedEntries.precede(offset, log, format)) {
        return;
      }
      LOG.info(
          "reading {} up to entry {}, because its last entries are too alike to identify it",
          log,
          stored.last());
      // A text that ends before the entry has fewer lines in the same bytes.
      differs =
          format == FileFormat.LINES
              ? !addFile(RunningChecksum.after(0), log, format, stored.last()).equals(stored)
              : upTo(log, format, stored.last()).filter(stored::contradicts).isPresent();
    } catch (IOException | RsmException e) {
      LOG.warn("{} cannot be compared with the checksum in its offset", log, e);
      return;
    }
    if (differs) {
      throw FollowedFile.anotherLog(log, "now has different entries", stored.last());
    }
  }

  /**
   * @param start ends before the first entry of a file
   */
  static Optional<RunningChecksum> extend(
      RunningChecksum start, Path log, FileFormat format, long last) {
    RunningChecksum checksum = start;
    try {
      for (long base = 0; checksum.last() < last && checksum.last() >= base; ) {
        base = checksum.last() + 1;
        if (Files.isDirectory(log)) {
          checksum = addFile(checksum, Segments.file(log, base), format, last);
        } else if (base == 1) {
          checksum = addFile(checksum, log, format, last);
        }
      }
    } catch (IOException | RsmException e) {
      // Damage in entries that were replicated long ago must not stop the later ones.
      LOG.debug("{} cannot be read up to entry {}", log, last, e);
    }
    return Optional.of(checksum).filter(reached -> reached.last() == last);
  }

  private static RunningChecksum addFile(
      RunningChecksum before, Path file, FileFormat format, long last) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      EntryScanner scanner = format.scanner(file, channel, format.headerBytes(), before.last() + 1);
      RunningChecksum checksum = before;
      while (checksum.last() < last) {
        Frame frame = scanner.next(LogScanner.BLOCK_BYTES);
        if (frame == null) {
          break;
        }
        checksum = checksum.append(frame, Math.min(last, frame.last()));
      }
      return checksum;
    }
  }
}
