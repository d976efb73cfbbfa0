package io.picsou.core.protocol;

/**
 * An acknowledgment: the entries that one receiver has, as it reports them to senders and peers
 * (docs/protocol.md, section 5).
 *
 * <p>With {@code picsou.acks=memory}, {@code durable} equals {@code held}. The φ-list then counts
 * towards the QUACK too, unless replicas may be Byzantine, because the listed entries could be
 * forged.
 *
 * @param durable all entries up to this one survive a crash of the receiver; a QUACK counts this
 * @param held all entries up to this one have arrived; at least {@code durable}
 * @param phi the φ-list: bit i (in word i/64) is set if entry {@code held + 1 + i} has arrived too.
 *     It is never null, is not copied, and must not be modified.
 */
@SuppressWarnings("ArrayRecordComponent") // The array is shared, because copies would be expensive.
public record Ack(long durable, long held, long[] phi) {
  public Ack {
    if (durable < 0 || held < durable) {
      throw new IllegalArgumentException("ack with durable " + durable + " and held " + held);
    }
  }

  /** Whether the receiver says it has an entry. */
  public boolean shows(long sequence) {
    long bit = sequence - held - 1;
    return bit < 0 || (bit < 64L * phi.length && (phi[(int) (bit >> 6)] >>> bit & 1) != 0);
  }

  /** Whether the receiver says it has every entry of a range. */
  public boolean showsAll(long first, long last) {
    long at = Math.max(first, held + 1);
    while (at <= last && word(at) == -1) {
      at += Long.SIZE;
    }
    return at > last || at + Long.numberOfTrailingZeros(~word(at)) > last;
  }

  /**
   * Returns whether this acknowledgment still shows all entries up to {@code last} that an earlier
   * one showed.
   */
  public boolean keeps(Ack before, long last) {
    if (held >= last) {
      return true;
    }
    long listed = (long) Long.SIZE * before.phi.length;
    for (long at = held + 1; at <= last && at - before.held <= listed; at += Long.SIZE) {
      if ((before.word(at) & ~word(at)) != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a bitmap of 64 entries, in which bit i is set if the receiver has entry {@code from +
   * i}.
   */
  public long word(long from) {
    long bit = from - held - 1;
    if (bit < 0) {
      boolean reachesList = bit > -Long.SIZE && phi.length > 0;
      return cumulative(bit) | (reachesList ? phi[0] << -bit : 0);
    }
    if (bit >= (long) Long.SIZE * phi.length) {
      return 0;
    }
    int index = (int) (bit >> 6);
    boolean whole = (bit & 63) == 0 || index + 1 == phi.length;
    return phi[index] >>> bit | (whole ? 0 : phi[index + 1] << -bit);
  }

  /**
   * Returns the bits of a word that {@code held} covers, if the word starts {@code -bit} entries
   * before the φ-list.
   */
  private static long cumulative(long bit) {
    return bit <= -Long.SIZE ? -1 : -1L >>> bit;
  }

  /** The highest sequence that the receiver says it has. */
  public long highest() {
    for (int word = phi.length - 1; word >= 0; word--) {
      if (phi[word] != 0) {
        return held + 64L * (word + 1) - Long.numberOfLeadingZeros(phi[word]);
      }
    }
    return held;
  }
}
