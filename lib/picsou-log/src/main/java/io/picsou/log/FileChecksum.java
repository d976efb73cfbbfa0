package io.picsou.log;

import io.picsou.core.entry.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.Function;
import java.util.zip.CRC32;

/**
 * Identifies a file up to a position, by checksums of its first 16 KiB and of the last 16 to 32 KiB
 * before the position. The last entry alone would not do, because lines repeat. An inode would not
 * do either, because it survives a truncation and changes with a restore.
 *
 * <p>The value is stored in offsets, so its definition must never change. Not thread-safe.
 */
public final class FileChecksum {
  /** The format of a file, as far as it matters to a checksum. */
  public interface Layout {
    /** Returns the size of the file header. */
    int headerBytes();
  }

  /** A text file has no header. */
  public static final Layout TEXT = () -> 0;

  public static final int WINDOW_BYTES = 16 << 10;

  private static final long MASK = (1L << 52) - 1;

  /** The file header is left out, because its version changes at the first gap. */
  private final int headerBytes;

  private final CRC32 firstWindow = new CRC32();
  private CRC32 lastTwoWindows = new CRC32();
  private CRC32 lastWindow = new CRC32();
  private long length;

  private FileChecksum(int headerBytes) {
    this.headerBytes = headerBytes;
  }

  /** Returns the checksum at the start of a file. */
  public static FileChecksum empty(Layout format) {
    return new FileChecksum(format.headerBytes());
  }

  /** Reads the checksum of a file up to a position. */
  public static FileChecksum read(FileChannel file, Layout format, long position)
      throws IOException {
    FileChecksum checksum = new FileChecksum(format.headerBytes());
    long end = Math.max(0, position - checksum.headerBytes);
    checksum.addUpTo(file, Math.min(end, WINDOW_BYTES));
    checksum.length = Math.max(checksum.length, (end / WINDOW_BYTES - 1) * WINDOW_BYTES);
    checksum.addUpTo(file, end);
    return checksum;
  }

  /** Returns whether a file has the bytes from which an offset's checksum was computed. */
  public static boolean matches(FileChannel file, Layout format, FileOffset offset)
      throws IOException {
    return read(file, format, offset.position()).offset(offset.sequence()).equals(offset);
  }

  /**
   * Returns whether a text file that begins with these bytes can match an offset. The highest bits
   * of the checksum depend only on the first window.
   */
  public static boolean mayMatch(byte[] firstWindow, FileOffset offset) {
    int length = (int) Math.min(WINDOW_BYTES, offset.position());
    FileChecksum checksum = empty(TEXT);
    checksum.add(ByteBuffer.wrap(firstWindow, 0, Math.min(length, firstWindow.length)));
    long differing = checksum.offset(offset.sequence()).checksum() ^ offset.checksum();
    return firstWindow.length >= length && differing >>> Integer.SIZE == 0;
  }

  /** Returns the offset for the same bytes if their last entry has another sequence number. */
  public static FileOffset renumber(FileOffset offset, long sequence) {
    return offset.hasChecksum()
        ? new FileOffset(
            sequence, offset.position(), (offset.checksum() ^ offset.sequence() ^ sequence) & MASK)
        : FileOffset.after(sequence);
  }

  /**
   * Consumes the entries of a frame up to a sequence number.
   *
   * @param entries the next entries of the file, or null
   * @param omittedBytes by how much each entry is shorter in the file than in the frame
   * @param stored returns the bytes that the file holds for some entries
   * @return those that are left, or null
   */
  public Frame addUpTo(
      long sequence, Frame entries, int omittedBytes, Function<Frame, ByteBuffer> stored) {
    if (entries == null || sequence < entries.first()) {
      return entries;
    }
    add(stored.apply(skipToLastWindows(entries.slice(entries.first(), sequence), omittedBytes)));
    return sequence == entries.last() ? null : entries.slice(sequence + 1, entries.last());
  }

  /** Counts the entries that no window covers without reading them, and returns the others. */
  private Frame skipToLastWindows(Frame entries, int omittedBytes) {
    long end = length + entries.sizeBytes() - (long) entries.count() * omittedBytes;
    long sequence = entries.first();
    for (int at = 0; length >= WINDOW_BYTES; sequence++) {
      int size = entries.sizeAt(at);
      if (end - (length + size - omittedBytes) < 2 * WINDOW_BYTES) {
        break;
      }
      length += size - omittedBytes;
      at += size;
    }
    return entries.slice(sequence, entries.last());
  }

  private void addUpTo(FileChannel file, long end) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) (end - length));
    FileBytes.read(file, bytes, position());
    add(bytes.flip());
  }

  /** Consumes the next bytes of the file. */
  public void add(ByteBuffer bytes) {
    int end = bytes.limit();
    for (int at = bytes.position(), count; at < end; at += count) {
      count = (int) Math.min(end - at, WINDOW_BYTES - length % WINDOW_BYTES);
      bytes.limit(at + count);
      if (length < WINDOW_BYTES) {
        firstWindow.update(bytes.position(at));
      }
      if (end - bytes.limit() < 2 * WINDOW_BYTES) {
        lastTwoWindows.update(bytes.position(at));
        lastWindow.update(bytes.position(at));
      }
      length += count;
      if (length % WINDOW_BYTES == 0) {
        lastTwoWindows = lastWindow;
        lastWindow = new CRC32();
      }
    }
  }

  /** Returns the file position after the consumed bytes. */
  public long position() {
    return headerBytes + length;
  }

  /** Returns the sequence number with which these bytes give the checksum of an offset. */
  public long sequenceOf(FileOffset stored) {
    return stored.checksum() ^ offset(0).checksum();
  }

  /** Returns the offset here. Its checksum has 52 bits, so that JSON tools do not round it. */
  public FileOffset offset(long sequence) {
    long checksum = (firstWindow.getValue() << 20) ^ lastTwoWindows.getValue() ^ sequence;
    return new FileOffset(sequence, position(), checksum & MASK);
  }
}
