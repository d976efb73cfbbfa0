package io.picsou.rsm.file;

import io.picsou.rsm.internal.FileOffset;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Inspects the content of the files of a rotated log, which is the uncompressed bytes in the case
 * of gzip. It remembers the last gzip files that it has decompressed. Not thread-safe.
 */
final class FileContents {
  private static final int REMEMBERED_FILES = 16;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};

  /** The sizes of a stream without a block, which has only its header and its trailer. */
  private static final int EMPTY_XZ_BYTES = 32;

  private static final int EMPTY_BZIP2_BYTES = 14;

  /** How a file stores its content. */
  enum Encoding {
    PLAIN,
    GZIP,
    /** Another compression format. The content is taken to be the compressed bytes. */
    OPAQUE
  }

  private record Version(long inode, long size, FileTime modified) {}

  /**
   * The result of decompressing a file.
   *
   * @param end the offset at its end, or null if the file is incomplete or damaged
   * @param passed the offset at the position that was asked for, or null if it was not reached
   */
  private record Scan(FileOffset end, long position, FileOffset passed) {}

  private final Map<Version, Scan> scans = new LinkedHashMap<>();
  private final BooleanSupplier isCancelled;

  FileContents(BooleanSupplier isCancelled) {
    this.isCancelled = isCancelled;
  }

  /**
   * Opens a file. While it is open, no other file can get its inode.
   *
   * @throws NoSuchFileException if it was renamed or deleted after it had been listed
   */
  Content open(ListedFile file) throws IOException {
    FileChannel channel = FileChannel.open(file.path());
    try {
      ListedFile opened =
          file.refresh().orElseThrow(() -> new NoSuchFileException(file.toString()));
      return new Content(opened, channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  byte[] head(ListedFile file) throws IOException {
    try (Content content = open(file)) {
      return content.head();
    }
  }

  static boolean startsWith(byte[] whole, byte[] prefix) {
    return prefix.length <= whole.length
        && Arrays.equals(whole, 0, prefix.length, prefix, 0, prefix.length);
  }

  boolean isEmpty(ListedFile file) throws IOException {
    if (file.size() == 0 || !file.isCompressed()) {
      return file.size() == 0;
    }
    String name = file.path().toString();
    if (name.endsWith(".xz") || name.endsWith(".bz2")) {
      return file.size() == (name.endsWith(".xz") ? EMPTY_XZ_BYTES : EMPTY_BZIP2_BYTES);
    }
    try (Content content = open(file)) {
      return content.head().length == 0 && content.end().isPresent();
    }
  }

  /** An open file. Any thread may close it. */
  final class Content implements Closeable {
    private final ListedFile file;
    private final FileChannel channel;
    private final Encoding encoding;

    private Content(ListedFile file, FileChannel channel) throws IOException {
      this.file = file;
      this.channel = channel;
      ByteBuffer magic = ByteBuffer.allocate(GZIP_MAGIC.length);
      FileBytes.read(channel, magic, 0);
      if (file.isRotated() && Arrays.equals(magic.array(), GZIP_MAGIC)) {
        encoding = Encoding.GZIP;
      } else {
        encoding = file.isCompressed() ? Encoding.OPAQUE : Encoding.PLAIN;
      }
    }

    /** Returns the file as it was when it was opened. */
    ListedFile file() {
      return file;
    }

    Encoding encoding() {
      return encoding;
    }

    FileChannel channel() {
      return channel;
    }

    /** Returns as much of the first {@link FileChecksum#WINDOW_BYTES} as can be read. */
    byte[] head() throws IOException {
      byte[] head = new byte[FileChecksum.WINDOW_BYTES];
      int length = 0;
      try (InputStream in = stream(4096)) {
        for (int count = 0; count >= 0 && length < head.length; ) {
          count = in.read(head, length, head.length - length);
          length += Math.max(0, count);
        }
      } catch (EOFException | ZipException e) {
        // The bytes before the damage still identify the file.
      }
      return Arrays.copyOf(head, length);
    }

    /** Returns the offset at the end, or nothing for a gzip file that is incomplete or damaged. */
    Optional<FileOffset> end() throws IOException {
      if (encoding != Encoding.GZIP) {
        return Optional.of(FileChecksum.read(channel, FileFormat.LINES, channel.size()).offset(0));
      }
      Scan known = scans.get(version());
      return Optional.ofNullable((known == null ? scan(0) : known).end());
    }

    /**
     * Returns the size without decompressing the file. A gzip file ends with the lowest 32 bits of
     * the size of its last member (RFC 1952).
     */
    long statedSize() throws IOException {
      if (encoding != Encoding.GZIP) {
        return channel.size();
      }
      ByteBuffer trailer = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      FileBytes.read(channel, trailer, Math.max(0, channel.size() - Integer.BYTES));
      return Integer.toUnsignedLong(trailer.getInt(0));
    }

    /** Returns whether the file has the bytes from which the checksum of an offset was computed. */
    boolean has(FileOffset offset) throws IOException {
      if (encoding != Encoding.GZIP) {
        return encoding == Encoding.PLAIN
            && channel.size() >= offset.position()
            && FileChecksum.matches(channel, FileFormat.LINES, offset);
      }
      if (!FileChecksum.mayMatch(head(), offset)) {
        return false;
      }
      Scan scan = scans.get(version());
      if (scan == null || scan.position() != offset.position()) {
        scan = scan(offset.position());
      }
      return scan.passed() != null
          && FileChecksum.renumber(scan.passed(), offset.sequence()).equals(offset);
    }

    private Version version() {
      return new Version(file.inode(), file.size(), file.modified());
    }

    /**
     * Always reads to the end, where gzip has its checksum, so that one pass answers everything.
     */
    private Scan scan(long position) throws IOException {
      FileChecksum read = FileChecksum.empty(FileFormat.LINES);
      FileOffset passed = null;
      FileOffset end = null;
      byte[] piece = new byte[BUFFER_BYTES];
      try (InputStream in = stream()) {
        for (int count = 0; count >= 0; ) {
          long left = position - read.position();
          count = in.read(piece, 0, left > 0 ? (int) Math.min(left, piece.length) : piece.length);
          read.add(ByteBuffer.wrap(piece, 0, Math.max(0, count)));
          if (read.position() == position) {
            passed = read.offset(0);
          }
        }
        end = read.offset(0);
      } catch (EOFException | ZipException e) {
        // The result has no end.
      }
      if (scans.size() == REMEMBERED_FILES) {
        scans.remove(scans.keySet().iterator().next());
      }
      Scan scan = new Scan(end, position, passed);
      scans.put(version(), scan);
      return scan;
    }

    /** Returns the content from its start. Closing the stream leaves the file open. */
    InputStream stream() throws IOException {
      return stream(BUFFER_BYTES);
    }

    private InputStream stream(int bufferBytes) throws IOException {
      InputStream stored = new StoredBytes(channel);
      return encoding == Encoding.GZIP ? new GZIPInputStream(stored, bufferBytes) : stored;
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  /** Reads a channel without moving its position, so that several streams can share it. */
  private final class StoredBytes extends InputStream {
    private final FileChannel channel;
    private long position;

    StoredBytes(FileChannel channel) {
      this.channel = channel;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      if (isCancelled.getAsBoolean()) {
        throw new ClosedChannelException();
      }
      int count = channel.read(ByteBuffer.wrap(into, from, length), position);
      position += Math.max(0, count);
      return count;
    }

    /** {@link GZIPInputStream} looks for a further member only if bytes are available. */
    @Override
    public int available() throws IOException {
      return position < channel.size() ? 1 : 0;
    }
  }
}
