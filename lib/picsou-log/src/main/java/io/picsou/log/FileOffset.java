package io.picsou.log;

/**
 * A position in a file, with the evidence that it is still the same file.
 *
 * @param sequence the last entry before the position, or 0 at the start
 * @param position the byte at which that entry ends in its file or segment, or 0 if it is unknown
 * @param checksum identifies the bytes before the position, or is {@link #NO_CHECKSUM}
 */
public record FileOffset(long sequence, long position, long checksum) {
  public static final long NO_CHECKSUM = -1;

  /** Returns the offset after an entry of which nothing else is known. */
  public static FileOffset after(long sequence) {
    return new FileOffset(sequence, 0, NO_CHECKSUM);
  }

  public boolean hasChecksum() {
    return checksum != NO_CHECKSUM && position > 0;
  }
}
