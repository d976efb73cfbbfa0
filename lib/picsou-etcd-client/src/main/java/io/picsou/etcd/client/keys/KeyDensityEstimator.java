package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Estimates which key lies a given number of keys ahead, so that a range request can have a nearby
 * end.
 *
 * <p>For each byte position, or <em>depth</em>, it counts how often consecutive keys first differ
 * there, and records the byte values that occur. If keys differ at a depth once in n keys, raising
 * that byte to its next value skips about n keys. A wrong estimate only costs time. Not
 * thread-safe.
 */
final class KeyDensityEstimator {
  /** All counts are halved whenever they cover this many keys, so that recent keys weigh more. */
  private static final int WINDOW = 4_000;

  private static final int CONTROL = 0x20;
  private static final int HIGH = 0x80;
  private static final int BYTES = 0x100;

  private static final class Depth {
    private final BitSet bytes = new BitSet(BYTES);
    private double changes;
  }

  private final List<Depth> depths = new ArrayList<>();
  private ByteString last = ByteString.EMPTY;
  private double keys;

  /** Discards the counts, because the keys ahead follow a different pattern. */
  void resetCounts() {
    depths.forEach(each -> each.changes = 0);
    keys = 0;
  }

  /** Learns from the next key. */
  void add(ByteString key) {
    int commonLength = KeyInterval.common(last, key);
    if (commonLength < Math.min(last.size(), key.size())) {
      while (depths.size() <= commonLength) {
        depths.add(new Depth());
      }
      Depth depth = depths.get(commonLength);
      depth.changes++;
      depth.bytes.set(value(last, commonLength));
      depth.bytes.set(value(key, commonLength));
    }
    last = key;
    if (++keys > WINDOW) {
      keys /= 2;
      depths.forEach(each -> each.changes /= 2);
    }
  }

  /**
   * Returns the smallest depth, from {@code minDepth} on, up to which keys differ at least once in
   * {@code wantedKeys} keys.
   */
  int depth(int minDepth, int wantedKeys) {
    double changes = 0;
    for (int i = minDepth; i < depths.size(); i++) {
      changes += depths.get(i).changes;
      if (changes * wantedKeys >= keys) {
        return i;
      }
    }
    return Math.max(minDepth, last.size() - 1);
  }

  /**
   * Returns how often keys differ between the two depths within {@code wantedKeys} keys, but at
   * least 1.
   */
  int steps(int minDepth, int depth, int wantedKeys) {
    double changes = 0;
    for (int i = minDepth; i <= depth && i < depths.size(); i++) {
      changes += depths.get(i).changes;
    }
    return (int) Math.max(1, Math.min(Math.round(changes * wantedKeys / Math.max(1, keys)), BYTES));
  }

  /**
   * Returns a key inside the interval, by raising one byte of its first key by a number of steps.
   * It first tries the byte values that it has seen, and then guesses.
   *
   * @param depth the byte to raise. If that would leave the interval, an earlier byte is raised
   *     instead.
   */
  ByteString raise(KeyInterval keys, int depth, int steps) {
    int minDepth = KeyInterval.common(keys.first(), keys.end());
    for (boolean guess : new boolean[] {false, true}) {
      int remainingSteps = steps;
      for (int at = depth; at >= minDepth; at--) {
        int raised = raised(keys.first(), at, remainingSteps, guess);
        if (raised < limit(keys, at, minDepth)) {
          return keyWith(keys.first(), at, raised);
        }
        remainingSteps = 1;
      }
    }
    return between(keys, minDepth);
  }

  /** The fallback if no byte value is likely: it bisects the possible values. */
  private ByteString between(KeyInterval keys, int minDepth) {
    int at = minDepth;
    while (at < keys.first().size() && limit(keys, at, minDepth) - value(keys.first(), at) < 2) {
      at++;
    }
    int value = at < keys.first().size() ? value(keys.first(), at) : 0;
    return keyWith(keys.first(), at, (value + limit(keys, at, minDepth)) / 2);
  }

  /**
   * Returns the exclusive upper bound for a byte, so that the key stays below the interval's end.
   */
  private static int limit(KeyInterval keys, int at, int minDepth) {
    ByteString end = keys.end();
    if (at > minDepth || end.isEmpty()) {
      return BYTES;
    }
    return end.size() > at + 1 ? value(end, at) + 1 : value(end, at);
  }

  private static int value(ByteString key, int at) {
    return key.byteAt(at) & 0xFF;
  }

  private int raised(ByteString from, int at, int steps, boolean guess) {
    int raised = at < from.size() ? value(from, at) : lowest(at);
    BitSet bytes = at < depths.size() ? depths.get(at).bytes : new BitSet(BYTES);
    if (guess) {
      bytes = (BitSet) bytes.clone();
      addLikelyBytes(bytes, raised);
    }
    for (int i = 0; i < steps && raised >= 0; i++) {
      raised = bytes.nextSetBit(raised + 1);
    }
    return raised < 0 ? BYTES : raised;
  }

  private int lowest(int at) {
    if (at < depths.size() && !depths.get(at).bytes.isEmpty()) {
      return depths.get(at).bytes.nextSetBit(0);
    }
    return at < last.size() ? value(last, at) : '0';
  }

  private ByteString keyWith(ByteString from, int at, int value) {
    byte[] key = new byte[at + 1];
    for (int i = 0; i < at; i++) {
      key[i] = i < from.size() ? from.byteAt(i) : (byte) lowest(i);
    }
    key[at] = (byte) value;
    return ByteString.copyFrom(key);
  }

  /** Adds the whole class of a byte value, such as all digits or all lowercase letters. */
  private static void addLikelyBytes(BitSet bytes, int value) {
    setIfWithin(bytes, value, '0', '9');
    setIfWithin(bytes, value, 'A', 'Z');
    setIfWithin(bytes, value, 'a', 'z');
    setIfWithin(bytes, value, 0, CONTROL - 1);
    setIfWithin(bytes, value, HIGH, BYTES - 1);
  }

  private static void setIfWithin(BitSet bytes, int value, int from, int to) {
    if (from <= value && value <= to) {
      bytes.set(from, to + 1);
    }
  }
}
