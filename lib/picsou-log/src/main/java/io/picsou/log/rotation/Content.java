package io.picsou.log.rotation;

import io.picsou.log.FileChecksum;
import java.util.zip.CRC32;

/**
 * Identifies the content of a whole file, under any name and with or without gzip.
 *
 * @param size the lowest 32 bits of its size, which are all that a gzip file states
 * @param checksum 26 bits of the CRC-32 of its first 16 KiB, or {@link #ANY_CHECKSUM}
 */
record Content(int size, int checksum) {
  /** Offsets of 1.7.0 have only the size of the previous file. */
  static final int ANY_CHECKSUM = -1;

  static final int CHECKSUM_MASK = (1 << 26) - 1;
  static final Content EMPTY = new Content(0, 0);

  /** The file is damaged, compressed in another format than gzip, or may not be read. */
  static final Content UNREADABLE = new Content(0, CHECKSUM_MASK);

  static Content of(byte[] head, long size) {
    return new Content((int) size, checksum(head, head.length));
  }

  private static int checksum(byte[] head, int length) {
    CRC32 checksum = new CRC32();
    checksum.update(head, 0, length);
    return (int) checksum.getValue() & CHECKSUM_MASK;
  }

  /** Returns whether it can tell one file from another. */
  boolean hasLines() {
    return !equals(EMPTY) && !equals(UNREADABLE);
  }

  boolean matches(Content found) {
    return size == found.size && (checksum == found.checksum || checksum == ANY_CHECKSUM);
  }

  /** Returns whether a file that begins with these bytes may begin with this content. */
  boolean isPrefixOf(byte[] head) {
    int length = (int) Math.min(Integer.toUnsignedLong(size), FileChecksum.WINDOW_BYTES);
    return length <= head.length
        && (checksum == checksum(head, length) || checksum == ANY_CHECKSUM);
  }
}
