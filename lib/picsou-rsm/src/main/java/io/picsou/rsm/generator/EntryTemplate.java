package io.picsou.rsm.generator;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/**
 * Encoded entries that generated ones are copies of, but for sequence and checksum. Payload k is
 * what starts at place k of a pool of random bytes, so that neighbours differ, and compress well
 * together. The checksum of a copy need not be computed byte by byte: what the bits of a sequence
 * change in a CRC is the same whatever the other bytes are. Immutable and thread-safe.
 */
final class EntryTemplate {
  /** What it has at most, unless two entries are larger; so it stays in a processor's cache. */
  static final int MAX_BYTES = 256 << 10;

  private static final long SEED = 0x5eed;

  private final int entryBytes;
  private final int length;

  /** All have the sequence 0. */
  private final byte[] entries;

  /** By byte of the sequence, the lowest first, and its value: what that changes. */
  private final int[][] changes = new int[Long.BYTES][1 << Byte.SIZE];

  /**
   * @param payloadBytes the size of every payload
   */
  EntryTemplate(int payloadBytes) {
    this.entryBytes = EntryCodec.OVERHEAD_BYTES + payloadBytes;
    this.length = Math.max(2, MAX_BYTES / entryBytes);
    this.entries = new byte[Math.multiplyExact(length, entryBytes)];
    byte[] pool = new byte[payloadBytes + length];
    new Random(SEED).nextBytes(pool);
    ByteBuffer out = ByteBuffer.wrap(entries);
    for (int i = 0; i < length; i++) {
      EntryCodec.encode(0, pool, i, payloadBytes, out);
    }
    findChanges(new byte[payloadBytes]);
  }

  private void findChanges(byte[] payload) {
    ByteBuffer entry = ByteBuffer.allocate(entryBytes);
    int none = checksum(0, payload, entry);
    for (int at = 0; at < changes.length; at++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        changes[at][1 << bit] = checksum(1L << (at * Byte.SIZE + bit), payload, entry) ^ none;
      }
      for (int value = 1; value < changes[at].length; value++) {
        int lowest = Integer.lowestOneBit(value);
        changes[at][value] = changes[at][value - lowest] ^ changes[at][lowest];
      }
    }
  }

  private static int checksum(long sequence, byte[] payload, ByteBuffer scratch) {
    EntryCodec.encode(sequence, payload, 0, payload.length, scratch.clear());
    return EntryCodec.checksumAt(scratch, 0);
  }

  /** How many entries a run from one on can have: at least one, and none past the template. */
  int fitting(long first, int maxBytes) {
    return Math.max(1, Math.min(maxBytes / entryBytes, length - place(first)));
  }

  /**
   * Makes a run. To copy needs no array of zeros first.
   *
   * @param count at most what is {@link #fitting}
   */
  Frame run(long first, int count) {
    int from = place(first) * entryBytes;
    ByteBuffer run = ByteBuffer.wrap(Arrays.copyOfRange(entries, from, from + count * entryBytes));
    int high = highChange(first);
    for (int i = 0, at = 0; i < count; i++, at += entryBytes) {
      long sequence = first + i;
      int low = (int) sequence & 0xff;
      high = low == 0 ? highChange(sequence) : high;
      int checksum = EntryCodec.checksumAt(run, at) ^ high ^ changes[0][low];
      EntryCodec.renumber(run, at, sequence, checksum);
    }
    return Frame.uniform(first, count, run);
  }

  /** What all but the lowest byte of a sequence change. */
  private int highChange(long sequence) {
    int change = 0;
    for (int at = 1; at < changes.length; at++) {
      change ^= changes[at][(int) (sequence >>> (at * Byte.SIZE)) & 0xff];
    }
    return change;
  }

  private int place(long sequence) {
    return (int) (sequence % length);
  }
}
