package io.picsou.core.entry;

/**
 * A rolling digest over the checksums of entries, which cover their sequences, in order; what the
 * entries are cut into makes no difference. That payloads match their checksums is verified where
 * they come in. It guards against mistakes, not against malice. Not thread-safe.
 */
public final class EntryDigest {
  /** Odd, so that no entry is forgotten however many follow. */
  private static final long FACTOR = 0x9e3779b97f4a7c15L;

  private long value;

  /** The digest of some entries and one more. */
  static long next(long digest, int checksum) {
    return digest * FACTOR + checksum;
  }

  /** Adds every entry of a run; those of a verified one need not be looked at for it. */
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
