package io.picsou.rsm.file;

import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32;

/**
 * Identifies a file up to a position, by checksums of its first 16 KiB and of the last 16 to 32 KiB
 * before the position. The last entry alone would not do, because lines repeat. An inode would not
 * do either, because it survives a truncation and changes with a restore.
 *
 * <p>The value is stored in offsets, so its definition must never change. Not thread-safe.
 */
final class Fingerprint {
  private static final int WINDOW_BYTES = 16 << 10;

  /** The file header is left out, because its version changes at the first gap. */
  private final int headerBytes;

  private final CRC32 firstWindow = new CRC32();
  private CRC32 lastTwoWindows = new CRC32();
  private CRC32 lastWindow = new CRC32();
  private long length;

  private Fingerprint(int headerBytes) {
    this.headerBytes = headerBytes;
  }

  static Fingerprint empty(FileFormat format) {
    return new Fingerprint(format.headerBytes());
  }

  /** Reads the fingerprint of a file up to a position. */
  static Fingerprint read(FileChannel file, FileFormat format, long position) throws IOException {
    Fingerprint print = new Fingerprint(format.headerBytes());
    long end = Math.max(0, position - print.headerBytes);
    print.addUpTo(file, Math.min(end, WINDOW_BYTES));
    print.length = Math.max(print.length, (end / WINDOW_BYTES - 1) * WINDOW_BYTES);
    print.addUpTo(file, end);
    return print;
  }

  /** Returns whether a file has the bytes from which an offset's checksum was computed. */
  static boolean matches(FileChannel file, FileFormat format, FileOffset offset)
      throws IOException {
    return read(file, format, offset.position()).offset(offset.sequence()).equals(offset);
  }

  private void addUpTo(FileChannel file, long end) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) (end - length));
    FileBytes.read(file, bytes, position());
    add(bytes.flip());
  }

  /** Consumes the next bytes of the file. */
  void add(ByteBuffer bytes) {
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

  long position() {
    return headerBytes + length;
  }

  /** Returns the sequence number with which these bytes give the checksum of an offset. */
  long sequenceOf(FileOffset stored) {
    return stored.checksum() ^ offset(0).checksum();
  }

  /** Returns the offset here. Its checksum has 52 bits, so that JSON tools do not round it. */
  FileOffset offset(long sequence) {
    long checksum = (firstWindow.getValue() << 20) ^ lastTwoWindows.getValue() ^ sequence;
    return new FileOffset(sequence, position(), checksum & ((1L << 52) - 1));
  }
}
