package io.picsou.core.entry;

/**
 * A rolling digest over the checksums of entries, in order. The checksums cover the sequence
 * numbers, and are verified against the payloads on receipt. The result does not depend on how the
 * entries are split into frames. It detects bugs, but not deliberate forgery. Not thread-safe.
 */
public final class EntryDigest {
  /**
   * The factor is odd, so that every entry still affects the digest after any number of later
   * entries.
   */
  private static final long FACTOR = 0x9e3779b97f4a7c15L;

  private long value;

  /** Extends a digest by one entry. */
  static long next(long digest, int checksum) {
    return digest * FACTOR + checksum;
  }

  /**
   * Adds every entry of a frame. A verified frame already knows its digest, so its bytes are not
   * read again.
   */
  public void add(Frame run) {
    for (int i = 0; i < run.count(); i++) {
      value *= FACTOR;
    }
    value += run.digest();
  }

  /** The digest of what was added so far. */
  public long value() {
    return value;
  }
}
