package io.picsou.rsm.file;

import io.picsou.log.FileBytes;
import io.picsou.log.digest.LogSnapshot;
import io.picsou.log.digest.LogSnapshot.Anchor;
import io.picsou.log.digest.LogSnapshot.Part;
import java.io.IOException;
import java.io.InputStream;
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
        addIfPresent(Segments.file(log, base), base, parts);
      }
    } else {
      addIfPresent(log, 1, parts);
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

  private static void addIfPresent(Path file, long base, List<Part> parts) throws IOException {
    Path compressed = file.resolveSibling(file.getFileName() + GZIP);
    boolean isPlain =
        Files.exists(file) || Segments.baseOf(file.getFileName().toString()).isEmpty();
    try {
      long bytes = Files.size(isPlain ? file : compressed);
      parts.add(
          new Part(
              file.toString(),
              () -> isPlain ? Files.newInputStream(file) : decompress(compressed),
              bytes,
              isPlain ? bytes : Long.MAX_VALUE,
              new Anchor(base - 1, 0)));
    } catch (NoSuchFileException e) {
      parts.clear(); // Segments are deleted oldest first, so the earlier ones are gone too.
    }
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
