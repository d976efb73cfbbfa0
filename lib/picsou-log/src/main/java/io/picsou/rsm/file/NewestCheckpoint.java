package io.picsou.rsm.file;

import io.picsou.log.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * The last checkpoint that the writer of a log has saved. Text and records have checkpoints of
 * different forms, so it also records the format of the log.
 *
 * @param base the base of its segment, or 1 for a single file
 * @param offset it has a checksum only for text
 */
record NewestCheckpoint(FileFormat format, long base, FileOffset offset) {
  private static final int MAX_LISTINGS = 10;

  /** Finds the checkpoint of a file or of a directory of segments. Its writer may be running. */
  static Optional<NewestCheckpoint> of(Path log) throws IOException {
    if (!Files.isDirectory(log)) {
      return read(log, Segments.base(log));
    }
    Long previous = null;
    for (int listing = 0; listing < MAX_LISTINGS; listing++) {
      NavigableSet<Long> bases = Segments.bases(log);
      if (bases.isEmpty() || bases.last().equals(previous)) {
        break;
      }
      // A writer creates a segment before its checkpoint, and then deletes the one before it.
      for (long base : bases.descendingSet().stream().limit(2).toList()) {
        Optional<NewestCheckpoint> found = read(Segments.file(log, base), base);
        if (found.isPresent()) {
          return found;
        }
      }
      previous = bases.last();
    }
    return Optional.empty();
  }

  private static Optional<NewestCheckpoint> read(Path file, long base) throws IOException {
    Optional<FileOffset> text = StoredOffset.load(LogCheckpoint.file(file));
    if (text.isPresent()) {
      return Optional.of(new NewestCheckpoint(FileFormat.LINES, base, text.get()));
    }
    return LogCheckpoint.read(file)
        .map(each -> new FileOffset(each.sequence(), each.offset(), FileOffset.NO_CHECKSUM))
        .map(offset -> new NewestCheckpoint(FileFormat.RECORDS, base, offset));
  }

  boolean isText() {
    return format == FileFormat.LINES;
  }
}
