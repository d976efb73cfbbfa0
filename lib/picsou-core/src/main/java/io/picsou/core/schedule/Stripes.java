package io.picsou.core.schedule;

/**
 * Shares the stream out in turns of consecutive entries that are bounded by bytes
 * (docs/protocol.md, section 3): small entries have long turns, so that frames are large, and large
 * entries short ones, so that no sender talks for too long. The turn of an entry depends on its own
 * sequence and size alone, and whoever holds the entry knows both; so nothing needs to be agreed
 * upon or remembered. Lengths are powers of two: the turns of one length are made of whole turns of
 * the next shorter one. Immutable and thread-safe.
 */
public final class Stripes {
  /** The most that the turns of all senders have together, unless single entries are larger. */
  private static final int MAX_ROUND_BYTES = 4 << 20;

  private final int maxLengthLog;
  private final int bytesLog;

  /**
   * Rounds both bounds down to powers of two.
   *
   * @param maxEntries the most entries of a turn; with 1 every entry is a turn, as in the paper
   * @param stripeBytes the most bytes of a turn of more than one entry
   */
  public Stripes(int maxEntries, int stripeBytes) {
    this.maxLengthLog = floorLog(maxEntries);
    this.bytesLog = floorLog(stripeBytes);
  }

  /**
   * Turns that fit each other. The φ-list must reach over a turn of every sender, or the gaps of a
   * dead one fill it. And long turns of many senders take longer than reordering windows last.
   */
  public static Stripes of(int senders, int maxEntries, int stripeBytes, int phi) {
    return new Stripes(
        Math.max(1, Math.min(maxEntries, phi / senders)),
        Math.max(1, Math.min(stripeBytes, MAX_ROUND_BYTES / senders)));
  }

  /**
   * The number of an entry's turn, from 0. Entries of different sizes may share it.
   *
   * @param bytes the encoded size of the entry
   */
  public long stripe(long sequence, int bytes) {
    return (sequence - 1) >>> lengthLog(bytes);
  }

  /** Whether an entry of that size is the first one of its turn. */
  public boolean isFirstOfStripe(long sequence, int bytes) {
    return ((sequence - 1) & ((1L << lengthLog(bytes)) - 1)) == 0;
  }

  /** How many entries of that size the turn has from this one on. */
  public long remainingInStripe(long sequence, int bytes) {
    long length = 1L << lengthLog(bytes);
    return length - ((sequence - 1) & (length - 1));
  }

  private int lengthLog(int bytes) {
    int sizeLog = Integer.SIZE - Integer.numberOfLeadingZeros(bytes - 1);
    return Math.max(0, Math.min(maxLengthLog, bytesLog - sizeLog));
  }

  private static int floorLog(int value) {
    return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value);
  }
}
