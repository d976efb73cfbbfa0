package io.picsou.lab.demo;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates the demo's entries. Like the values in a typical store, most are small and a few are
 * large: from 0 B to 1 MB, and about 0.8 kB on average. The same seed produces the same entries.
 * Not thread-safe.
 */
final class DemoWorkload {
  static final int LARGEST_BYTES = 1 << 20;

  /** The intervals at which an entry is empty, and at which one has the largest size. */
  private static final int EMPTY_EVERY = 1000;

  private static final int LARGEST_EVERY = 10_000;

  private static final int FRAME_ENTRIES = 1024;

  /** The first frame is small, because it only opens the links. */
  private static final int FIRST_FRAME_ENTRIES = 16;

  private final SplittableRandom random;
  private final long entries;
  private long next = 1;

  DemoWorkload(long entries, long seed) {
    this.entries = entries;
    this.random = new SplittableRandom(seed);
  }

  /**
   * Returns the next frame, or null after the last one.
   *
   * @param frameBytes the frame ends at the latest with the entry that reaches this size
   */
  Frame next(int frameBytes) {
    if (next > entries) {
      return null;
    }
    List<Entry> frame = new ArrayList<>();
    int maxEntries = next == 1 ? FIRST_FRAME_ENTRIES : FRAME_ENTRIES;
    for (int bytes = 0;
        next <= entries && bytes < frameBytes && frame.size() < maxEntries;
        next++) {
      byte[] payload = new byte[size(next)];
      random.nextBytes(payload);
      byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(next).array();
      frame.add(new Entry(next, key, payload, List.of()));
      bytes += payload.length;
    }
    return Frame.of(frame);
  }

  private int size(long sequence) {
    if (sequence % LARGEST_EVERY == LARGEST_EVERY / 2 || sequence == entries / 3) {
      return LARGEST_BYTES;
    }
    if (sequence % EMPTY_EVERY == 0 || sequence == entries) {
      return 0;
    }
    int kind = random.nextInt(10_000);
    if (kind < 7_000) {
      return random.nextInt(200);
    }
    if (kind < 9_500) {
      return random.nextInt(200, 2_000);
    }
    return kind < 9_990 ? random.nextInt(2_000, 8_000) : random.nextInt(32_000, 256_000);
  }
}
