package io.picsou.standby.failover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.rsm.RsmException;
import java.io.BufferedWriter;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * A local file to which keys are saved before a new copy overwrites or deletes them. The file is
 * created with its first entry, and only its owner may read it. All entries of one instance go to
 * the same file, unless someone else has changed or removed it. {@link RescueReader} reads it. Not
 * thread-safe.
 */
public final class RescueFile {
  /** The first line of the file. */
  public static final String HEADER = "picsou rescue file v2";

  /** The last line of the file, without which it may have been cut short. */
  public static final String END = "end";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path directory;
  private Path path;
  private FileOutputStream stream;
  private Writer writer;

  /** The size and time of the file after the last commit, or null if that has failed. */
  private List<Object> committed;

  /** Why a key was saved. */
  public enum Kind {
    /** The primary never had this write. */
    DIVERGED,
    /** The primary never had this write, but the key had a lease and would have expired. */
    LEASED,
    /** The primary has most likely replaced or deleted this value. */
    SUPERSEDED
  }

  /**
   * One line of the file: {@code KIND put KEY VALUE} or {@code KIND delete KEY}.
   *
   * @param value the saved value, or null for a deletion
   */
  public record Entry(Kind kind, ByteString key, ByteString value) {
    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if it is not an entry
     */
    public static Entry parse(String line) {
      return RescueLine.entry(RescueLine.words(line));
    }

    @Override
    public String toString() {
      String kindText = kind.name().toLowerCase(Locale.ROOT);
      return value == null
          ? kindText + " delete " + KeyText.of(key)
          : kindText + " put " + KeyText.of(key) + " " + KeyText.of(value);
    }
  }

  /** Creates an instance for the given directory, without creating the file yet. */
  public RescueFile(Path directory) {
    this.directory = directory.toAbsolutePath().normalize();
  }

  /** Creates the directory, and fails unless it accepts a file. */
  void requireWritable() {
    try {
      Files.delete(Files.createTempFile(Files.createDirectories(directory), ".picsou", ".tmp"));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Adds an entry, which is durable only after {@link #commit}. */
  public void add(Entry entry) {
    try {
      if (writer == null) {
        open();
      }
      writer.write(entry + "\n");
    } catch (IOException e) {
      abandon(e);
      throw failed(e);
    }
  }

  /** Closes the file without its last line, because an entry may be incomplete. */
  private void abandon(IOException failure) {
    if (writer != null) {
      writer = null;
      try {
        stream.close();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
  }

  private void open() throws IOException {
    boolean unchanged = committed != null && Files.exists(path) && committed.equals(attributes());
    committed = null;
    if (unchanged) {
      // The file has only one last line, so that it is missing wherever the file is cut.
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
        file.truncate(file.size() - (END + "\n").length());
      }
    } else {
      Files.createDirectories(directory);
      String name = "picsou-rescue-" + TIME.format(Instant.now()) + "-";
      path = Files.createTempFile(directory, name, ".txt");
      Files.writeString(path, HEADER + "\n", US_ASCII);
    }
    stream = new FileOutputStream(path.toFile(), true);
    writer = new BufferedWriter(new OutputStreamWriter(stream, US_ASCII));
  }

  private List<Object> attributes() throws IOException {
    return List.of(Files.size(path), Files.getLastModifiedTime(path));
  }

  /**
   * Forces the added entries to disk. Returns the path of the file, or null if no entry was added
   * since the last call.
   */
  public Path commit() {
    if (writer == null) {
      return null;
    }
    try (Writer closing = writer) {
      writer = null;
      closing.write(END + "\n");
      closing.flush();
      stream.getFD().sync();
      if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
        try (FileChannel parent = FileChannel.open(directory)) {
          parent.force(true);
        }
      }
      committed = attributes();
      return path;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private RsmException failed(IOException cause) {
    return RsmException.fatal(
        ("Cannot write a rescue file in %s (%s), so no key was overwritten. Name a writable"
                + " directory with --rescue-dir.")
            .formatted(directory, cause));
  }
}
