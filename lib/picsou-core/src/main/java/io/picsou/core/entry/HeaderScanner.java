package io.picsou.core.entry;

import java.nio.ByteBuffer;

/** Finds headers in encoded entries ({@link EntryCodec}) without decoding them. */
final class HeaderScanner {
  private static final int PAYLOAD_LENGTH_AT = 20;
  private static final int KEY_LENGTH_AT = 16;

  /** Bytes of a header's two lengths. */
  private static final int LENGTH_FIELDS_BYTES = 6;

  private static final int NONE = -1;

  private HeaderScanner() {}

  /** Returns the offset of an entry's last header, or -1 if it has none or is malformed. */
  static int last(ByteBuffer in, int offset, int size) {
    long last = NONE;
    long next = first(in, offset);
    while (next + LENGTH_FIELDS_BYTES <= size) {
      last = next;
      next = nextHeader(in, offset, size, next);
    }
    return last >= 0 && next == size ? offset + (int) last : NONE;
  }

  /** Returns whether an entry has a header with the given ASCII name. */
  static boolean has(ByteBuffer in, int offset, int size, String name) {
    long next = first(in, offset);
    while (next + LENGTH_FIELDS_BYTES <= size) {
      if (isNamed(in, offset + (int) next, offset + size, name)) {
        return true;
      }
      next = nextHeader(in, offset, size, next);
    }
    return false;
  }

  /** Returns whether the header at an offset has the given ASCII name. */
  static boolean isNamed(ByteBuffer in, int header, int end, String name) {
    boolean same =
        Short.toUnsignedInt(in.getShort(header)) == name.length()
            && header + LENGTH_FIELDS_BYTES + name.length() <= end;
    for (int i = 0; same && i < name.length(); i++) {
      same = in.get(header + 2 + i) == name.charAt(i);
    }
    return same;
  }

  private static long first(ByteBuffer in, int offset) {
    return EntryCodec.OVERHEAD_BYTES
        + (long) Math.max(0, in.getInt(offset + KEY_LENGTH_AT))
        + Math.max(0, in.getInt(offset + PAYLOAD_LENGTH_AT));
  }

  /**
   * Returns where the next header starts, relative to the entry. The result lies past the entry's
   * end if this header is malformed.
   */
  private static long nextHeader(ByteBuffer in, int offset, int size, long header) {
    long valueAt = header + 2 + Short.toUnsignedInt(in.getShort(offset + (int) header));
    return valueAt + 4 > size
        ? Long.MAX_VALUE / 2
        : valueAt + 4 + Math.max(0, in.getInt(offset + (int) valueAt));
  }
}
