package io.picsou.core.schedule;

/**
 * Divides the log into stripes of consecutive entries, bounded in bytes (docs/protocol.md, section
 * 3). Small entries get long stripes, so that frames are large. Large entries get short stripes, so
 * that no sender transmits for too long.
 *
 * <p>An entry's stripe depends only on its own sequence number and size, so replicas need no
 * agreement and no state. Lengths are powers of two, so each stripe consists of whole stripes of
 * the next shorter length. Immutable and thread-safe.
 */
public final class Stripes {
  /** The maximum total size of one stripe from every sender, unless single entries are larger. */
  private static final int MAX_ROUND_BYTES = 4 << 20;

  /** From version 2 on, all small entries share stripes of at least this length. */
  private static final int COMMON_LENGTH = 128;

  /** The common length is sized for entries of this many bytes, if that makes it longer. */
  private static final int TYPICAL_ENTRY_BYTES = 2 << 10;

  /**
   * Entries are small if a common stripe of them exceeds the limit in bytes by at most this factor.
   */
  private static final int MAX_OVERSIZE = 4;

  /** Entries up to this size get stripes of the maximum length. */
  private final long smallEntryBytes;

  private final int maxLengthLog;
  private final int bytesLog;

  /**
   * Rounds both limits down to powers of two.
   *
   * @param maxEntries the maximum number of entries in a stripe; with 1, every entry is a stripe,
   *     as in the paper
   * @param stripeBytes the maximum size of a stripe of more than one entry
   */
  public Stripes(int maxEntries, int stripeBytes) {
    this(maxEntries, stripeBytes, 0);
  }

  private Stripes(int maxEntries, int stripeBytes, int oversize) {
    this.maxLengthLog = floorLog(maxEntries);
    this.bytesLog = floorLog(stripeBytes);
    this.smallEntryBytes = (long) oversize << bytesLog >> maxLengthLog;
  }

  /**
   * Applies the limits that depend on the number of senders. The φ-list must cover one stripe of
   * every sender, or the gaps of a dead sender would fill it. And a round of long stripes from many
   * senders would outlast the reordering window.
   *
   * @param version 1 gives each entry size its own stripe length, so that a log of mixed sizes
   *     falls apart into very short runs; 2 gives all small entries the same length
   */
  public static Stripes of(int version, int senders, int maxEntries, int stripeBytes, int phi) {
    int entries = Math.max(1, Math.min(maxEntries, phi / senders));
    int bytes = Math.max(1, Math.min(stripeBytes, MAX_ROUND_BYTES / senders));
    if (version == 1) {
      return new Stripes(entries, bytes);
    }
    int common = Math.max(COMMON_LENGTH, bytes / TYPICAL_ENTRY_BYTES);
    return new Stripes(Math.min(entries, common), bytes, MAX_OVERSIZE);
  }

  /**
   * Returns the number of an entry's stripe, counted from 0. Entries of different sizes may share
   * it.
   *
   * @param bytes the encoded size of the entry
   */
  public long stripe(long sequence, int bytes) {
    return (sequence - 1) >>> lengthLog(bytes);
  }

  /** Returns whether an entry of the given size is the first of its stripe. */
  public boolean isFirstOfStripe(long sequence, int bytes) {
    return ((sequence - 1) & ((1L << lengthLog(bytes)) - 1)) == 0;
  }

  /** Returns how many entries of the given size remain in the stripe, including this one. */
  public long remainingInStripe(long sequence, int bytes) {
    long length = 1L << lengthLog(bytes);
    return length - ((sequence - 1) & (length - 1));
  }

  private int lengthLog(int bytes) {
    if (bytes <= smallEntryBytes) {
      return maxLengthLog;
    }
    int sizeLog = Integer.SIZE - Integer.numberOfLeadingZeros(bytes - 1);
    return Math.max(0, Math.min(maxLengthLog, bytesLog - sizeLog));
  }

  private static int floorLog(int value) {
    return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value);
  }
}
