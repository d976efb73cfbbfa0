package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.log.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Stores a {@link FileOffset} as one line in a file of its own. */
final class StoredOffset {
  private static final Pattern FORM =
      Pattern.compile("entry (\\d{1,18}) ends at byte (\\d{1,18}) with checksum (\\d{1,18})\\s*");

  private StoredOffset() {}

  /** Returns nothing if the file is missing or has another content. */
  static Optional<FileOffset> load(Path file) throws IOException {
    try {
      return Optional.of(FORM.matcher(Files.readString(file, ISO_8859_1)))
          .filter(Matcher::matches)
          .map(line -> new FileOffset(number(line, 1), number(line, 2), number(line, 3)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static long number(Matcher line, int group) {
    return Long.parseLong(line.group(group));
  }

  /** Returns once the offset, and every earlier change to the directory, is durable. */
  static void save(Path file, FileOffset offset, Disk disk) throws IOException {
    disk.replace(file, text(offset));
    disk.forceDirectory(file.toAbsolutePath().getParent());
  }

  static String text(FileOffset offset) {
    return "entry %s ends at byte %s with checksum %s\n"
        .formatted(offset.sequence(), offset.position(), offset.checksum());
  }
}
