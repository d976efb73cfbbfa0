package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A position up to which a log was intact and synced. It is stored in a small file beside the log,
 * so that a large log can be opened without reading all of it. A checkpoint is valid only if the
 * record that it names is intact and ends at its offset. Without a valid one, the log is read from
 * the start.
 *
 * @param sequence the sequence number of an entry
 * @param offset the byte offset at which that entry's record ends
 */
record LogCheckpoint(long sequence, long offset) {
  static final LogCheckpoint START = new LogCheckpoint(0, LogHeader.BYTES);

  private static final Logger LOG = LoggerFactory.getLogger(LogCheckpoint.class);
  private static final Pattern FORM = Pattern.compile("entry (\\d{1,18}) ends at byte (\\d{1,18})");

  /** Returns the saved checkpoint of a log if it is valid, or else {@link #START}. */
  static LogCheckpoint load(Path log, FileChannel channel) throws IOException {
    Optional<LogCheckpoint> saved = read(log);
    if (saved.isPresent() && saved.get().isValidFor(channel)) {
      return saved.get();
    }
    if (Files.exists(file(log))) {
      LOG.warn("{} does not fit the log; reading the log from its start", file(log));
    }
    return START;
  }

  /** Returns the saved checkpoint of a log, whether or not it is valid. */
  static Optional<LogCheckpoint> read(Path log) throws IOException {
    try {
      return parse(Files.readString(file(log), ISO_8859_1).strip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Returns whether the log has this entry intact, ending at this offset. */
  boolean isValidFor(FileChannel channel) throws IOException {
    return equals(START) || LogSearch.endsAt(channel, offset, sequence);
  }

  /** Replaces the checkpoint of a log; a crash at any moment leaves the old one or the new one. */
  void save(Path log, Disk disk) throws IOException {
    disk.replace(file(log), "entry " + sequence + " ends at byte " + offset + "\n");
  }

  private static Optional<LogCheckpoint> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new LogCheckpoint(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))))
        : Optional.empty();
  }

  static Path file(Path log) {
    return log.resolveSibling(log.getFileName() + ".checkpoint");
  }
}
