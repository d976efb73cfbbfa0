package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Keeps the {@link LogFingerprint} of a growing log up to date, by reading the log's beginning
 * again each time that the fingerprint can grow. Not thread-safe.
 *
 * <p>It reads only the first file of a log, and only about {@link #MAX_BYTES} of it. If the first
 * segment is gone, it knows only the fingerprint that a trim has saved.
 */
final class FingerprintReader {
  /** Large entries give a shorter fingerprint, which still matches the longer one. */
  static final long MAX_BYTES = 4 << 20;

  private final Path log;
  private final FileFormat format;
  private LogFingerprint fingerprint = LogFingerprint.UNKNOWN;
  private long due = 1;

  FingerprintReader(Path log, FileFormat format) {
    this.log = log;
    this.format = format;
  }

  /** Returns the file in which a trim saves the fingerprint of the first segment. */
  static Path savedFile(Path log) {
    return log.resolve("fingerprint");
  }

  LogFingerprint fingerprint() {
    return fingerprint;
  }

  /**
   * Covers the entries up to this one, which must be final.
   *
   * @param first the open file with entry 1, or null to open it by its name
   */
  void advanceTo(long last, FileChannel first) throws IOException {
    if (last >= due) {
      fingerprint = fingerprint.merge(first == null ? read(last) : scan(log, format, first, last));
      due = LogFingerprint.nextGrowth(last);
    }
  }

  /**
   * Returns the fingerprint that the log would have if it continued after an entry with a frame.
   */
  LogFingerprint continuedWith(long last, Frame next) throws IOException {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    Path first = Files.isDirectory(log) ? Segments.file(log, 1) : log;
    if (last > 0 && Files.exists(first)) {
      try (FileChannel channel = FileChannel.open(first)) {
        add(first, format, channel, last, builder);
      }
    }
    builder.add(next);
    return builder.build();
  }

  private LogFingerprint read(long last) throws IOException {
    if (!Files.isDirectory(log)) {
      return scan(log, format, last);
    }
    try {
      return scan(Segments.file(log, 1), format, last);
    } catch (NoSuchFileException e) {
      return readSaved();
    }
  }

  private LogFingerprint readSaved() throws IOException {
    Path file = savedFile(log);
    if (!Files.isReadable(file)) {
      return LogFingerprint.UNKNOWN;
    }
    try {
      return LogFingerprint.parse(Files.readString(file, ISO_8859_1).strip());
    } catch (IllegalArgumentException e) {
      throw RsmException.fatal(
          file + " is damaged. Copy it from another replica of the log, or delete it");
    }
  }

  /** Returns the fingerprint of the entries up to this one in the file that begins a log. */
  static LogFingerprint scan(Path file, FileFormat format, long last) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      return scan(file, format, channel, last);
    }
  }

  private static LogFingerprint scan(Path file, FileFormat format, FileChannel channel, long last)
      throws IOException {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    add(file, format, channel, last, builder);
    return format == FileFormat.LINES ? builder.buildForText() : builder.build();
  }

  private static void add(
      Path file, FileFormat format, FileChannel channel, long last, LogFingerprint.Builder builder)
      throws IOException {
    EntryScanner scanner = format.scanner(file, channel, format.headerBytes(), 1);
    try {
      boolean needsMore = true;
      while (needsMore && scanner.nextSequence() <= last && scanner.offset() < MAX_BYTES) {
        Frame frame = scanner.next(LogScanner.BLOCK_BYTES);
        needsMore =
            frame != null
                && frame.first() <= last
                && builder.add(frame.slice(frame.first(), Math.min(last, frame.last())));
      }
    } catch (RsmException e) {
      // Damage in entries that were replicated long ago must not stop the later ones.
    }
  }
}
