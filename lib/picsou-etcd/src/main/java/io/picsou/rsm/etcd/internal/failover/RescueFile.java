package io.picsou.rsm.etcd.internal.failover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.keys.KeyText;
import java.io.BufferedWriter;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A local file to which keys are saved before a new copy overwrites or deletes them. The file is
 * created with its first entry, and only its owner may read it. All entries of one instance go to
 * the same file. Not thread-safe.
 */
public final class RescueFile {
  /** The first line of the file. */
  public static final String HEADER = "picsou rescue file v1";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

  private final Path directory;
  private Path path;
  private FileOutputStream stream;
  private Writer writer;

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
      String[] words = line.split(" ", -1);
      boolean put = words.length > 2 && words.length <= 4 && words[1].equals("put");
      boolean delete = words.length == 3 && words[1].equals("delete");
      if ((!put && !delete) || words[2].isEmpty()) {
        throw new IllegalArgumentException("expected 'KIND put KEY VALUE' or 'KIND delete KEY'");
      }
      // An editor may have removed the space before an empty value.
      ByteString value = words.length == 4 ? KeyText.parse(words[3]) : ByteString.EMPTY;
      Kind kind = Kind.valueOf(words[0].toUpperCase(Locale.ROOT));
      return new Entry(kind, KeyText.parse(words[2]), put ? value : null);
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

  void add(Entry entry) {
    try {
      if (writer == null) {
        open();
      }
      writer.write(entry + "\n");
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void open() throws IOException {
    if (path == null || !Files.exists(path)) {
      Files.createDirectories(directory);
      String name = "picsou-rescue-" + TIME.format(Instant.now()) + "-";
      path = Files.createTempFile(directory, name, ".txt");
      Files.writeString(path, HEADER + "\n", US_ASCII);
    }
    stream = new FileOutputStream(path.toFile(), true);
    writer = new BufferedWriter(new OutputStreamWriter(stream, US_ASCII));
  }

  /**
   * Forces the added entries to disk. Returns the path of the file, or null if no entry was added
   * since the last call.
   */
  Path commit() {
    if (writer == null) {
      return null;
    }
    try (Writer closing = writer) {
      writer = null;
      closing.flush();
      stream.getFD().sync();
      if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
        try (FileChannel parent = FileChannel.open(directory)) {
          parent.force(true);
        }
      }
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
