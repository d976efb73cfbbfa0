package io.picsou.transport.codec;

import io.picsou.core.protocol.LinkOptions;
import io.picsou.transport.Wire;
import java.util.Arrays;

/**
 * Encodes a φ-list, the bitmap of entries that a receiver holds after its first gap. The wire form
 * is either the bitmap's words or the lengths of its runs, whichever is shorter. Gaps are mostly
 * whole stripes of one sender, so a list of 250,000 entries takes about a kilobyte. Stateless and
 * thread-safe.
 */
final class PhiCodec {
  private PhiCodec() {}

  static void encode(long[] words, Wire.Ack.Builder out) {
    int[] runs = new int[2 * words.length];
    int count = computeRuns(words, runs);
    if (count < 0) {
      for (long word : words) {
        out.addPhi(word);
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      out.addPhiRuns(runs[i]);
    }
  }

  /**
   * Decodes a φ-list into the words of its bitmap.
   *
   * @throws IllegalArgumentException if the list is longer than any setting allows
   */
  static long[] decode(Wire.Ack ack) {
    long bits = ack.getPhiCount() * (long) Long.SIZE;
    for (int i = 0; i < ack.getPhiRunsCount(); i++) {
      bits += Integer.toUnsignedLong(ack.getPhiRuns(i));
    }
    if (bits > LinkOptions.MAX_PHI) {
      throw new IllegalArgumentException("φ-list of " + bits + " bits");
    }
    long[] words = new long[(int) ((bits + Long.SIZE - 1) / Long.SIZE)];
    for (int i = 0; i < ack.getPhiCount(); i++) {
      words[i] = ack.getPhi(i);
    }
    int at = ack.getPhiCount() * Long.SIZE;
    for (int i = 0; i < ack.getPhiRunsCount(); i++) {
      int end = at + ack.getPhiRuns(i);
      if (i % 2 == 1) {
        setBits(words, at, end);
      }
      at = end;
    }
    return words;
  }

  /**
   * Computes the lengths of the alternating runs of missing and held entries, starting with a
   * missing run.
   *
   * @return the number of runs, or -1 if the plain words are shorter on the wire
   */
  private static int computeRuns(long[] words, int[] runs) {
    int count = 0;
    int bytes = 0;
    int limit = words.length * Long.SIZE;
    boolean held = false;
    for (int at = 0; at < limit; held = !held) {
      int end = nextBit(words, at, !held);
      bytes += varintBytes(end - at);
      if (bytes >= words.length * Long.BYTES || count == runs.length) {
        return -1;
      }
      runs[count++] = end - at;
      at = end;
    }
    return count;
  }

  /**
   * Returns the index of the first bit at or after {@code from} that equals {@code held}, or the
   * length of the bitmap if there is none.
   */
  private static int nextBit(long[] words, int from, boolean held) {
    long flip = held ? 0 : -1;
    int word = from >> 6;
    long candidates = (words[word] ^ flip) & -1L << from;
    while (candidates == 0 && ++word < words.length) {
      candidates = words[word] ^ flip;
    }
    return word == words.length
        ? word * Long.SIZE
        : word * Long.SIZE + Long.numberOfTrailingZeros(candidates);
  }

  private static int varintBytes(int runLength) {
    if (runLength < 1 << 7) {
      return 1;
    }
    return runLength < 1 << 14 ? 2 : 3;
  }

  private static void setBits(long[] words, int from, int to) {
    if (from == to) {
      return;
    }
    int first = from >> 6;
    int last = (to - 1) >> 6;
    long head = -1L << from;
    long tail = -1L >>> -to;
    if (first == last) {
      words[first] |= head & tail;
    } else {
      words[first] |= head;
      Arrays.fill(words, first + 1, last, -1L);
      words[last] |= tail;
    }
  }
}
