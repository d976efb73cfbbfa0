package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * At which depth the latest keys differed from those before them, and in which bytes. That tells
 * about how many keys lie behind a change there. Not thread-safe.
 */
final class KeyDensityEstimator {
  /** Older keys count half. */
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

  /** Keys are of another shape here. */
  void forget() {
    depths.forEach(each -> each.changes = 0);
    keys = 0;
  }

  /** Learns from the next key. */
  void add(ByteString key) {
    int same = KeyInterval.common(last, key);
    if (same < Math.min(last.size(), key.size())) {
      while (depths.size() <= same) {
        depths.add(new Depth());
      }
      Depth depth = depths.get(same);
      depth.changes++;
      depth.bytes.set(value(last, same));
      depth.bytes.set(value(key, same));
    }
    last = key;
    if (++keys > WINDOW) {
      keys /= 2;
      depths.forEach(each -> each.changes /= 2);
    }
  }

  /** The least depth, from another one on, at which keys change once among so many. */
  int depth(int least, int wanted) {
    double changes = 0;
    for (int i = least; i < depths.size(); i++) {
      changes += depths.get(i).changes;
      if (changes * wanted >= keys) {
        return i;
      }
    }
    return Math.max(least, last.size() - 1);
  }

  /** How often keys change among so many, between two depths. */
  int steps(int least, int depth, int wanted) {
    double changes = 0;
    for (int i = least; i <= depth && i < depths.size(); i++) {
      changes += depths.get(i).changes;
    }
    return (int) Math.max(1, Math.min(Math.round(changes * wanted / Math.max(1, keys)), BYTES));
  }

  /**
   * A key between others, some steps behind the first one.
   *
   * @param depth which byte to raise, if it can be
   */
  ByteString raise(KeyInterval keys, int depth, int steps) {
    int least = KeyInterval.common(keys.first(), keys.end());
    for (boolean guess : new boolean[] {false, true}) {
      int left = steps;
      for (int at = depth; at >= least; at--) {
        int raised = raised(keys.first(), at, left, guess);
        if (raised < limit(keys, at, least)) {
          return with(keys.first(), at, raised);
        }
        left = 1;
      }
    }
    return between(keys, least);
  }

  /** In the middle of what bytes may be, as none is likely. */
  private ByteString between(KeyInterval keys, int least) {
    int at = least;
    while (at < keys.first().size() && limit(keys, at, least) - value(keys.first(), at) < 2) {
      at++;
    }
    int value = at < keys.first().size() ? value(keys.first(), at) : 0;
    return with(keys.first(), at, (value + limit(keys, at, least)) / 2);
  }

  /** What a byte must be below, for a key before the end. */
  private static int limit(KeyInterval keys, int at, int least) {
    ByteString end = keys.end();
    if (at > least || end.isEmpty()) {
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
      likely(bytes, raised);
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

  private ByteString with(ByteString from, int at, int value) {
    byte[] key = new byte[at + 1];
    for (int i = 0; i < at; i++) {
      key[i] = i < from.size() ? from.byteAt(i) : (byte) lowest(i);
    }
    key[at] = (byte) value;
    return ByteString.copyFrom(key);
  }

  /** A digit, or a letter, makes all of them likely. */
  private static void likely(BitSet bytes, int value) {
    setAround(bytes, value, '0', '9');
    setAround(bytes, value, 'A', 'Z');
    setAround(bytes, value, 'a', 'z');
    setAround(bytes, value, 0, CONTROL - 1);
    setAround(bytes, value, HIGH, BYTES - 1);
  }

  private static void setAround(BitSet bytes, int value, int from, int to) {
    if (from <= value && value <= to) {
      bytes.set(from, to + 1);
    }
  }
}
