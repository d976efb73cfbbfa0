package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.RunningChecksum;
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
