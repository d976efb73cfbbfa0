package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.log.FileBytes;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Compares a text log with what its writer has recorded: the checkpoint, and the names of the
 * segments. It holds one block in memory, regardless of the length of a line. The writer and trims
 * may be running.
 */
final class TextVerifier {
  private static final String REMEDY =
      ". Restore the copy with its checkpoint from a backup or from another replica.";

  private final Path log;
  private final boolean isSegmented;

  /** Null if the log has none. */
  private final NewestCheckpoint checkpoint;

  private final ByteBuffer block = ByteBuffer.allocate(FileBytes.PIECE_BYTES);
  private Tally tally = new Tally();
  private long bytesAfterCheckpoint;

  private TextVerifier(Path log) throws IOException {
    this.log = log;
    this.isSegmented = Files.isDirectory(log);
    this.checkpoint = NewestCheckpoint.of(log).filter(NewestCheckpoint::isText).orElse(null);
  }

  /** Implements {@link LogFiles#verifyText}. */
  static TextReport verify(Path log) throws IOException {
    return new TextVerifier(log).verify();
  }

  private TextReport verify() throws IOException {
    NavigableSet<Long> bases =
        isSegmented ? Segments.bases(log) : new TreeSet<>(List.of(Segments.base(log)));
    if (checkpoint != null) {
      bytesAfterCheckpoint = Segments.bytes(log, bases.tailSet(checkpoint.base(), false));
      bases = bases.headSet(checkpoint.base(), true);
      bases.add(checkpoint.base());
    }
    for (long base : bases) {
      Path file = isSegmented ? Segments.file(log, base) : log;
      Long nextBase = bases.higher(base);
      try (FileChannel channel = FileChannel.open(file, READ)) {
        String problem =
            checkpoint != null && nextBase == null
                ? verifyUpToCheckpoint(file, channel)
                : verifyWhole(file, channel, base, nextBase);
        if (problem != null) {
          return report(problem);
        }
      } catch (NoSuchFileException e) {
        if (nextBase == null || LogFiles.first(log) <= base) {
          throw e;
        }
        tally = new Tally(); // A trim has deleted everything up to here.
      }
    }
    return report(null);
  }

  /** Returns the problem of a file without a checkpoint, or null. The last has no next base. */
  private String verifyWhole(Path file, FileChannel channel, long base, Long nextBase)
      throws IOException {
    long last = read(channel, base, channel.size());
    if (tally.openLineBytes > 0) {
      return "%s ends within line %s, which has no line feed (LF)".formatted(file, last + 1)
          + (nextBase == null ? "." : REMEDY);
    }
    if (nextBase != null && last + 1 != nextBase) {
      return "%s ends at line %s, but the next segment starts at line %s"
              .formatted(file, last, nextBase)
          + REMEDY;
    }
    return null;
  }

  /** Returns the problem of the file that has the checkpoint, or null. */
  private String verifyUpToCheckpoint(Path file, FileChannel channel) throws IOException {
    FileOffset end = checkpoint.offset();
    long size = channel.size();
    long last = read(channel, checkpoint.base(), Math.min(size, end.position()));
    bytesAfterCheckpoint += Math.max(0, size - end.position());
    String found;
    if (size < end.position()) {
      found = "it has only " + size + " bytes";
    } else if (last != end.sequence()) {
      found = "its last complete line up to there is line " + last;
    } else if (!FileChecksum.matches(channel, FileFormat.LINES, end)) {
      found = "the checksum of its first 16 KiB and its last 16 to 32 KiB up to there differs";
    } else {
      return null;
    }
    return "%s does not match its checkpoint, which says that line %s ends at byte %s: %s"
            .formatted(file, end.sequence(), end.position(), found)
        + REMEDY;
  }

  /** Adds the start of a file to the tally, and returns the number of its last complete line. */
  private long read(FileChannel channel, long base, long end) throws IOException {
    long before = tally.lines;
    tally.first = before == 0 ? base : tally.first;
    for (long at = 0; at < end; at += block.capacity()) {
      FileBytes.read(channel, block.clear().limit((int) Math.min(block.capacity(), end - at)), at);
      tally.add(block.array(), block.position());
    }
    return base - 1 + tally.lines - before;
  }

  private TextReport report(String problem) {
    boolean isEmpty = tally.lines == 0;
    return new TextReport(
        tally.lines,
        isEmpty ? 0 : tally.first,
        isEmpty ? 0 : tally.first + tally.lines - 1,
        tally.bytes,
        isEmpty ? 0 : tally.smallest,
        tally.largest,
        HexFormat.of().formatHex(tally.digest.digest()),
        checkpoint != null,
        bytesAfterCheckpoint,
        Optional.ofNullable(problem));
  }

  /** Accumulates the statistics of a report. */
  private static final class Tally {
    private final MessageDigest digest = LogFiles.sha256();
    private long first;
    private long lines;
    private long bytes;
    private long smallest = Long.MAX_VALUE;
    private long largest;

    /** The bytes since the last line feed. */
    private long openLineBytes;

    void add(byte[] text, int length) {
      digest.update(text, 0, length);
      bytes += length;
      int start = 0;
      for (int end = FileBytes.lineEnd(text, 0, length);
          end < length;
          end = FileBytes.lineEnd(text, start, length)) {
        long size = openLineBytes + end + 1 - start;
        smallest = Math.min(smallest, size);
        largest = Math.max(largest, size);
        lines++;
        openLineBytes = 0;
        start = end + 1;
      }
      openLineBytes += length - start;
    }
  }
}
