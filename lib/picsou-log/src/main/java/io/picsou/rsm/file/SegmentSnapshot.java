package io.picsou.rsm.file;

import io.picsou.log.FileBytes;
import io.picsou.log.digest.LogSnapshot;
import io.picsou.log.digest.LogSnapshot.Anchor;
import io.picsou.log.digest.LogSnapshot.Part;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Lists a log that is one file or a directory of segments, whose names number its entries. */
final class SegmentSnapshot {
  private static final String GZIP = ".gz";

  private SegmentSnapshot() {}

  /** Returns the log as it is now. It has no parts if it does not exist. */
  static LogSnapshot take(Path log, FileFormat format) throws IOException {
    List<Part> parts = new ArrayList<>();
    if (Files.isDirectory(log)) {
      for (long base : bases(log)) {
        if (Files.exists(Segments.trimmedFile(log, base))) {
          parts.clear(); // A trim has deleted the segment before it, and leaves compressed ones.
        }
        addIfPresent(Segments.file(log, base), base, format, parts);
      }
    } else {
      addIfPresent(log, 1, format, parts);
    }
    return new LogSnapshot(parts, format == FileFormat.LINES, () -> {});
  }

  /** Includes the segments that a user has compressed. */
  private static List<Long> bases(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      return files
          .map(file -> file.getFileName().toString().replaceFirst("\\.gz$", ""))
          .flatMap(name -> Segments.baseOf(name).stream())
          .distinct()
          .sorted()
          .toList();
    }
  }

  private static void addIfPresent(Path file, long base, FileFormat format, List<Part> parts)
      throws IOException {
    try {
      Path stored = stored(file);
      long bytes = Files.size(stored);
      long limit = stored.equals(file) ? bytes : Long.MAX_VALUE;
      parts.add(
          new Part(
              stored.toString(), () -> open(file, format), bytes, limit, new Anchor(base - 1, 0)));
    } catch (NoSuchFileException e) {
      parts.clear(); // Segments are deleted oldest first, so the earlier ones are gone too.
    }
  }

  /** Returns the name that a file has now. A user may compress a segment at any time. */
  private static Path stored(Path file) {
    return Files.exists(file) || Segments.baseOf(file.getFileName().toString()).isEmpty()
        ? file
        : file.resolveSibling(file.getFileName() + GZIP);
  }

  private static InputStream open(Path file, FileFormat format) throws IOException {
    Path stored = stored(file);
    if (!stored.equals(file)) {
      return decompress(stored);
    }
    if (format == FileFormat.RECORDS) {
      try (FileChannel channel = FileChannel.open(file)) {
        LogHeader.isComplete(channel, file); // It throws if the header is damaged.
      }
    }
    return Files.newInputStream(file);
  }

  private static InputStream decompress(Path file) throws IOException {
    InputStream stored = Files.newInputStream(file);
    try {
      return new GZIPInputStream(stored, FileBytes.PIECE_BYTES);
    } catch (IOException e) {
      stored.close();
      throw e;
    }
  }
}
