package io.picsou.log.rotation;

import io.picsou.log.FileBytes;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * An open file, up to the size with which it was listed. All answers thus describe one state, also
 * while another program writes the file. The content of a gzip file is its uncompressed bytes.
 */
public final class FileView implements Closeable {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int REMEMBERED_SCANS = 16;
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};

  /**
   * The result of decompressing a file.
   *
   * @param end the offset at its end, unless the file is incomplete or damaged
   * @param passed the offset at the position that was asked for, if it was reached
   */
  record Scan(Optional<FileOffset> end, long position, Optional<FileOffset> passed) {}

  /**
   * What the views of one reader share.
   *
   * @param scans the last scans by the version of their file, the oldest first
   * @param isCancelled ends a long scan once the reader is closed
   */
  record Shared(Map<Object, Scan> scans, BooleanSupplier isCancelled) {}

  private final ListedFile file;
  private final FileChannel channel;
  private final boolean isGzip;

  private final Shared shared;

  FileView(ListedFile file, FileChannel channel, Shared shared) throws IOException {
    this.file = file;
    this.channel = channel;
    this.shared = shared;
    byte[] magic = new StoredBytes().readNBytes(GZIP_MAGIC.length);
    isGzip = Arrays.equals(magic, GZIP_MAGIC) || file.name().endsWith(".gz");
  }

  /** Returns the file as it was listed. */
  public ListedFile file() {
    return file;
  }

  /** Returns the open file, which may have grown since. */
  public FileChannel channel() {
    return channel;
  }

  /** Returns whether the content must be read from {@link #stream}. */
  public boolean isGzip() {
    return isGzip;
  }

  /** Returns whether it is compressed in another format than gzip. */
  boolean isOpaque() {
    return file.isCompressed() && !isGzip;
  }

  /** Only the end of a gzip file shows that it is intact, so it is verified before it is read. */
  void requireReadable() throws IOException {
    if (isOpaque() && file.size() > 0) {
      throw new ContinuityException(
          "%s is compressed in another format than gzip. Replace it by its content, and restart the task.",
          file);
    }
    if (isOpaque() || end().isEmpty()) {
      throw new ContinuityException(
          "%s is incomplete or damaged, and has %d bytes. Restore that file, and restart the task.",
          file, file.size());
    }
  }

  Content content() throws IOException {
    byte[] head = head();
    boolean isUnreadable = isOpaque() || (head.length == 0 && end().isEmpty());
    return isUnreadable ? Content.UNREADABLE : Content.of(head, statedSize());
  }

  /** Returns a view of all that the file has now. Both share the channel. */
  FileView grown() throws IOException {
    return new FileView(file.withSize(channel.size()), channel, shared);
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

  static boolean startsWith(byte[] whole, byte[] prefix) {
    return prefix.length <= whole.length
        && Arrays.equals(whole, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Returns the offset at the end, or nothing for a gzip file that is incomplete or damaged. */
  public Optional<FileOffset> end() throws IOException {
    if (!isGzip()) {
      return Optional.of(FileChecksum.read(channel, FileChecksum.TEXT, file.size()).offset(0));
    }
    Scan known = shared.scans.get(file.version());
    return (known == null ? scan(0) : known).end();
  }

  /**
   * Returns the size without decompressing the file. A gzip file ends with the lowest 32 bits of
   * the size of its last member (RFC 1952).
   */
  private long statedSize() throws IOException {
    if (!isGzip()) {
      return file.size();
    }
    ByteBuffer trailer = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    FileBytes.read(channel, trailer, Math.max(0, file.size() - Integer.BYTES));
    return Integer.toUnsignedLong(trailer.getInt(0));
  }

  /** Returns whether the file has the bytes from which the checksum of an offset was computed. */
  boolean has(FileOffset offset) throws IOException {
    if (!isGzip()) {
      return !isOpaque()
          && file.size() >= offset.position()
          && FileChecksum.matches(channel, FileChecksum.TEXT, offset);
    }
    if (!FileChecksum.mayMatch(head(), offset)) {
      return false;
    }
    Scan scan = shared.scans.get(file.version());
    if (scan == null || scan.position() != offset.position()) {
      scan = scan(offset.position());
    }
    return scan.passed().equals(Optional.of(FileChecksum.renumber(offset, 0)));
  }

  /** Always reads to the end, where gzip has its checksum, so that one pass answers everything. */
  private Scan scan(long position) throws IOException {
    FileChecksum read = FileChecksum.empty(FileChecksum.TEXT);
    Optional<FileOffset> passed = Optional.empty();
    Optional<FileOffset> end = Optional.empty();
    byte[] piece = new byte[BUFFER_BYTES];
    try (InputStream in = stream()) {
      for (int count = 0; count >= 0; ) {
        long left = position - read.position();
        count = in.read(piece, 0, left > 0 ? (int) Math.min(left, piece.length) : piece.length);
        read.add(ByteBuffer.wrap(piece, 0, Math.max(0, count)));
        passed = read.position() == position ? Optional.of(read.offset(0)) : passed;
      }
      end = Optional.of(read.offset(0));
    } catch (EOFException | ZipException e) {
      // The result has no end.
    }
    Map<Object, Scan> scans = shared.scans;
    if (scans.size() == REMEMBERED_SCANS) {
      scans.remove(scans.keySet().iterator().next());
    }
    Scan scan = new Scan(end, position, passed);
    scans.put(file.version(), scan);
    return scan;
  }

  /** Returns the offset after the first lines, as far as they end within a number of bytes. */
  FileOffset afterLines(long maxLines, long maxBytes) throws IOException {
    FileChecksum read = FileChecksum.empty(FileChecksum.TEXT);
    long lines = 0;
    byte[] piece = new byte[BUFFER_BYTES];
    try (InputStream in = stream()) {
      for (int count = 1; count > 0 && lines < maxLines; ) {
        count = in.readNBytes(piece, 0, (int) Math.min(piece.length, maxBytes - read.position()));
        int taken = 0;
        while (taken < count && lines < maxLines) {
          lines += piece[taken++] == '\n' ? 1 : 0;
        }
        read.add(ByteBuffer.wrap(piece, 0, taken));
      }
    }
    return read.offset(lines);
  }

  /** Returns the content from its start. Closing the stream leaves the file open. */
  public InputStream stream() throws IOException {
    return stream(BUFFER_BYTES);
  }

  private InputStream stream(int bufferBytes) throws IOException {
    return isGzip() ? new GZIPInputStream(new StoredBytes(), bufferBytes) : new StoredBytes();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /** Reads the channel without moving its position, so that several streams can share it. */
  private final class StoredBytes extends InputStream {
    private long position;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      if (shared.isCancelled.getAsBoolean()) {
        throw new ClosedChannelException();
      }
      int wanted = (int) Math.min(length, file.size() - position);
      int count =
          available() > 0 ? channel.read(ByteBuffer.wrap(into, from, wanted), position) : -1;
      position += Math.max(0, count);
      return count;
    }

    @Override
    public long skip(long bytes) {
      long skipped = Math.max(0, Math.min(bytes, file.size() - position));
      position += skipped;
      return skipped;
    }

    /** {@link GZIPInputStream} looks for a further member only if bytes are available. */
    @Override
    public int available() {
      return position < file.size() ? 1 : 0;
    }
  }
}
