package io.picsou.rsm.file;

/**
 * Bytes at the end of a log that are not an intact record. They are left by a crash during an
 * append, or belong to an append in progress.
 *
 * @param offset the byte offset at which they start
 * @param bytes their number
 * @param sequence the sequence number of the entry that belongs there
 * @param what what is wrong with them
 */
public record TornTail(long offset, long bytes, long sequence, String what) {
  @Override
  public String toString() {
    return "torn tail: %s bytes from byte %s on, where entry %s belongs: %s"
        .formatted(bytes, offset, sequence, what);
  }
}
