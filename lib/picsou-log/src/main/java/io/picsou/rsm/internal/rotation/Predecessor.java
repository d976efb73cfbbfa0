package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.FileOffset;
import io.picsou.rsm.internal.rotation.FileView.Encoding;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.util.zip.CRC32;

/**
 * What an offset records about the file before its own. That distinguishes files that begin alike,
 * and reveals writes to a finished file.
 *
 * <p>The ID has bit 52 set, and consists of 26 bits of the checksum of the file's first 16 KiB and
 * 26 bits of its modification time in milliseconds. Both survive renaming, and the first also
 * survives any compression. Release 1.7.0 stores an inode instead, and takes an ID for an inode
 * that it cannot find. A field of its own would make that release fail during a rolling upgrade.
 *
 * @param size the size of the content, or 0 if it is unknown or there was no such file
 * @param id an ID or an inode, or 0 if there was no such file
 */
public record Predecessor(long size, long id) {
  static final Predecessor NONE = new Predecessor(0, 0);
  static final Predecessor UNKNOWN = new Predecessor(0, 1);

  private static final long ID_FLAG = 1L << 52;
  private static final int PART_BITS = 26;
  private static final long PART_MASK = (1L << PART_BITS) - 1;

  /** How a file compares with the record. */
  enum Match {
    /** It has the same content and the same modification time. */
    SAME,
    /** It has the same content, as far as that is recorded. */
    ALIKE,
    /** It begins alike, but is longer. */
    GROWN,
    OTHER,
    /** The file or the record says too little. */
    UNKNOWN;

    boolean hasContent() {
      return this == SAME || this == ALIKE || this == GROWN;
    }
  }

  static Predecessor of(byte[] head, long size, FileTime modified) {
    return new Predecessor(size, ID_FLAG | (checksum(head, size) << PART_BITS) | time(modified));
  }

  /** Describes a file that the source has not read. */
  static Predecessor of(FileView content) throws IOException {
    return of(content.head(), content.statedSize(), content.file().modified());
  }

  private static long checksum(byte[] head, long size) {
    CRC32 checksum = new CRC32();
    checksum.update(head, 0, (int) Math.min(head.length, size));
    return checksum.getValue() & PART_MASK;
  }

  private static long time(FileTime modified) {
    return modified.toMillis() & PART_MASK;
  }

  boolean isUnknown() {
    return size == 0 && id != 0;
  }

  /** Returns whether the record has a size and an ID. */
  boolean isComplete() {
    return size > 0 && (id & ID_FLAG) != 0;
  }

  /** Returns whether the recorded file is known to be a prefix of these bytes. */
  boolean isPrefixOf(byte[] head) {
    return isComplete() && size <= head.length && hasChecksumOf(head);
  }

  private boolean hasChecksumOf(byte[] head) {
    return ((id >>> PART_BITS) & PART_MASK) == checksum(head, size);
  }

  Match match(FileView content) throws IOException {
    if (size == 0) {
      return isUnknown() ? Match.UNKNOWN : Match.OTHER;
    }
    boolean hasTime = isComplete() && (id & PART_MASK) == time(content.file().modified());
    if (content.encoding() == Encoding.OPAQUE) {
      return hasTime ? Match.SAME : Match.UNKNOWN;
    }
    if (isComplete() && !hasChecksumOf(content.head())) {
      return Match.OTHER;
    }
    long found = content.statedSize();
    if (content.encoding() == Encoding.GZIP && (int) found == (int) size) {
      found = size;
    } else if (content.encoding() == Encoding.GZIP && isComplete()) {
      found = content.end().map(FileOffset::position).orElse(0L);
    }
    if (found == size) {
      return hasTime ? Match.SAME : Match.ALIKE;
    }
    boolean isThatFile =
        isComplete() ? !hasTime : content.file().inode() == id && !content.file().isCompressed();
    return found > size && isThatFile ? Match.GROWN : Match.OTHER;
  }
}
