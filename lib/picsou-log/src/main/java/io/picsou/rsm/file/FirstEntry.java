package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32;

/** The checksum of entry 1, which a trim leaves behind so that the log can still be recognized. */
final class FirstEntry {
  private FirstEntry() {}

  static Path file(Path log) {
    return log.resolve("first-entry");
  }

  /** Returns the text to store for the first segment, if that begins with an intact entry 1. */
  static Optional<String> read(Path segment) throws IOException {
    try (FileChannel channel = FileChannel.open(segment)) {
      return Optional.ofNullable(new LogScanner(segment, channel, LogHeader.BYTES, 1).next(1))
          .filter(entry -> entry.first() == 1)
          .map(FirstEntry::text);
    } catch (RsmException e) {
      return Optional.empty(); // A damaged segment can be trimmed too.
    }
  }

  /** Returns whether a frame begins with another entry 1 than a trimmed log did. */
  static boolean contradicts(Path log, Frame run) throws IOException {
    return run.first() == 1
        && Files.isReadable(file(log))
        && !Files.readString(file(log), ISO_8859_1).equals(text(run));
  }

  private static String text(Frame run) {
    CRC32 checksum = new CRC32();
    checksum.update(FileFormat.RECORDS.content(run, 0));
    return "entry 1 has checksum " + checksum.getValue() + "\n";
  }
}
