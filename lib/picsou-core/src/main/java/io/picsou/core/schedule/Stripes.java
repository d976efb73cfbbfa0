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
    this.maxLengthLog = floorLog(maxEntries);
    this.bytesLog = floorLog(stripeBytes);
  }

  /**
   * Applies the limits that depend on the number of senders. The φ-list must cover one stripe of
   * every sender, or the gaps of a dead sender would fill it. And a round of long stripes from many
   * senders would outlast the reordering window.
   */
  public static Stripes of(int senders, int maxEntries, int stripeBytes, int phi) {
    int entries = Math.max(1, Math.min(maxEntries, phi / senders));
    int bytes = Math.max(1, Math.min(stripeBytes, MAX_ROUND_BYTES / senders));
    return new Stripes(entries, bytes);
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

  /** Returns the binary logarithm of the maximum number of entries in a stripe. */
  int maxLengthLog() {
    return maxLengthLog;
  }

  long maxBytes() {
    return 1L << bytesLog;
  }

  /** Returns the binary logarithm of the stripe length for entries of the given size. */
  int lengthLog(int bytes) {
    int sizeLog = Integer.SIZE - Integer.numberOfLeadingZeros(bytes - 1);
    return Math.max(0, Math.min(maxLengthLog, bytesLog - sizeLog));
  }

  private static int floorLog(int value) {
    return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value);
  }
}
