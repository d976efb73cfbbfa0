package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.log.CopyState;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Inspects and trims logs (docs/connectors/log-format.md). Thread-safe. */
public final class LogFiles {
  private LogFiles() {}

  /**
   * Reads a whole log and verifies every record, holding only one block in memory. Corruption is
   * described in the report.
   *
   * @throws RsmException if the file cannot be opened, or is not a log file
   */
  public static LogReport verify(Path path) {
    return verify(path, bytes -> {});
  }

  /**
   * Like {@link #verify(Path)}, with progress reports.
   *
   * @param progress receives the number of verified bytes from time to time
   */
  public static LogReport verify(Path path, LongConsumer progress) {
    Tally tally = new Tally();
    try {
      if (!Files.isDirectory(path)) {
        return tally.report(scan(path, 1, null, tally, progress), null);
      }
      NavigableSet<Long> bases = Segments.bases(path);
      TornTail tail = null;
      for (long base : bases) {
        try {
          tail = scan(Segments.file(path, base), base, bases.higher(base), tally, progress);
        } catch (NoSuchFileException e) {
          if (first(path) <= base) {
            throw e;
          }
          tally = new Tally(); // A trim has deleted everything up to here.
        }
      }
      return tally.report(tail, null);
    } catch (CorruptLogException e) {
      return tally.report(null, e);
    } catch (IOException e) {
      throw new RsmException("cannot read log " + path + ": " + e, false, e);
    }
  }

  /** Returns whether the checkpoint of a file or directory says that it is a copy of text. */
  public static boolean isTextCopy(Path path) throws IOException {
    return NewestCheckpoint.of(path).filter(NewestCheckpoint::isText).isPresent();
  }

  /**
   * Reads a text file or a directory of text segments up to its checkpoint, and compares it with
   * that checkpoint and with the names of the segments. Lines have no checksums, so a changed byte
   * is found only in the first 16 KiB of the last file, and in the last 16 to 32 KiB.
   */
  public static TextReport verifyText(Path path) throws IOException {
    return TextVerifier.verify(path);
  }

  /** Adds a file to the tally, and returns its torn tail or null. The last has no next base. */
  private static TornTail scan(
      Path file, long base, Long nextBase, Tally tally, LongConsumer progress) throws IOException {
    try (FileChannel channel = FileChannel.open(file, READ)) {
      LogScanner scanner = new LogScanner(file, channel, LogHeader.BYTES, base);
      boolean hasHeader = LogHeader.isComplete(channel, file);
      Frame frame = hasHeader ? scanner.next(LogScanner.BLOCK_BYTES) : null;
      while (frame != null) {
        tally.add(frame);
        progress.accept(LogHeader.BYTES + tally.bytes);
        frame = scanner.next(LogScanner.BLOCK_BYTES);
      }
      if (nextBase != null && (scanner.nextSequence() != nextBase || scanner.tail() != null)) {
        throw Segments.broken(file, scanner.nextSequence(), scanner.offset(), nextBase);
      }
      return hasHeader
          ? scanner.tail()
          : new TornTail(0, channel.size(), base, "unfinished file header");
    }
  }

  /**
   * Returns the state of a copy for the connectors, or nothing if it has no file. It changes
   * nothing, and reads only the end of the copy.
   */
  public static Optional<CopyState> inspect(Path path, boolean isText) throws IOException {
    return CopyInspector.inspect(path, isText ? FileFormat.LINES : FileFormat.RECORDS);
  }

  /** Returns the lowest sequence number that has not been trimmed from a log. */
  public static long first(Path path) throws IOException {
    Long base = Files.isDirectory(path) ? Segments.bases(path).pollFirst() : null;
    return base == null ? 1 : base;
  }

  /**
   * Deletes the oldest segments of a log, but never the last one. Its writer and its readers may be
   * running.
   *
   * @param before this entry and all later ones are kept
   * @param keepBytes at least this many bytes are kept
   * @return the new {@link #first} sequence number
   * @throws RsmException if the log is a single file, or another trim is running
   */
  public static long trim(Path path, long before, long keepBytes) throws IOException {
    return Segments.trim(path, before, keepBytes, Disk.LOCAL);
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Accumulates the statistics of a report. */
  private static final class Tally {
    private final MessageDigest digest = sha256();
    private long entries;
    private long first;
    private long last;
    private long bytes;
    private int smallest = Integer.MAX_VALUE;
    private int largest;

    void add(Frame frame) {
      ByteBuffer records = frame.bytes();
      for (int at = 0, size; at < records.limit(); at += size) {
        size = EntryCodec.claimedSizeAt(records, at);
        smallest = Math.min(smallest, size);
        largest = Math.max(largest, size);
      }
      first = entries == 0 ? frame.first() : first;
      last = frame.last();
      entries += frame.count();
      bytes += frame.sizeBytes();
      digest.update(records);
    }

    LogReport report(TornTail tail, CorruptLogException damage) {
      String hex = HexFormat.of().formatHex(digest.digest());
      int least = entries == 0 ? 0 : smallest;
      return new LogReport(
          entries,
          first,
          last,
          bytes,
          least,
          largest,
          hex,
          Optional.ofNullable(tail),
          Optional.ofNullable(damage));
    }
  }
}
