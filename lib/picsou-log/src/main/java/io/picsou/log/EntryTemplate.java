package io.picsou.log;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/**
 * A block of encoded entries from which generated entries are copied. Only the sequence number and
 * the checksum of a copy are rewritten.
 *
 * <p>Payload k starts at index k of a pool of random bytes, so that consecutive payloads differ but
 * compress well together. The checksum is not recomputed over all bytes: a CRC is linear, so the
 * effect of the sequence number on it does not depend on the other bytes. Immutable and
 * thread-safe.
 */
final class EntryTemplate {
  /**
   * The maximum size of the template, so that it stays in the CPU cache. It has at least two
   * entries, even if they are larger.
   */
  static final int MAX_BYTES = 256 << 10;

  private static final long SEED = 0x5eed;

  private final int entryBytes;
  private final int length;

  /** The encoded entries, all with sequence number 0. */
  private final byte[] entries;

  /**
   * The XOR to apply to the checksum, indexed by the byte of the sequence number (lowest first) and
   * by its value.
   */
  private final int[][] checksumDeltas = new int[Long.BYTES][1 << Byte.SIZE];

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
    computeDeltas(new byte[payloadBytes]);
  }

  private void computeDeltas(byte[] payload) {
    ByteBuffer entry = ByteBuffer.allocate(entryBytes);
    int none = checksum(0, payload, entry);
    for (int at = 0; at < checksumDeltas.length; at++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        checksumDeltas[at][1 << bit] =
            checksum(1L << (at * Byte.SIZE + bit), payload, entry) ^ none;
      }
      for (int value = 1; value < checksumDeltas[at].length; value++) {
        int lowest = Integer.lowestOneBit(value);
        checksumDeltas[at][value] = checksumDeltas[at][value - lowest] ^ checksumDeltas[at][lowest];
      }
    }
  }

  private static int checksum(long sequence, byte[] payload, ByteBuffer scratch) {
    EntryCodec.encode(sequence, payload, 0, payload.length, scratch.clear());
    return EntryCodec.checksumAt(scratch, 0);
  }

  /**
   * Returns how many entries a frame that starts at {@code first} can have: at least one, and none
   * past the end of the template.
   */
  int fitting(long first, int maxBytes) {
    return Math.max(1, Math.min(maxBytes / entryBytes, length - indexOf(first)));
  }

  /**
   * Creates a frame. It copies a range of the template, which avoids zeroing a new array first.
   *
   * @param count at most the result of {@link #fitting}
   */
  Frame run(long first, int count) {
    int from = indexOf(first) * entryBytes;
    ByteBuffer run = ByteBuffer.wrap(Arrays.copyOfRange(entries, from, from + count * entryBytes));
    int high = highBytesDelta(first);
    for (int i = 0, at = 0; i < count; i++, at += entryBytes) {
      long sequence = first + i;
      int low = (int) sequence & 0xff;
      if (low == 0) {
        high = highBytesDelta(sequence);
      }
      int checksum = EntryCodec.checksumAt(run, at) ^ high ^ checksumDeltas[0][low];
      EntryCodec.renumber(run, at, sequence, checksum);
    }
    return Frame.uniform(first, count, run);
  }

  /** Returns the checksum delta of all bytes of a sequence number except the lowest. */
  private int highBytesDelta(long sequence) {
    int delta = 0;
    for (int at = 1; at < checksumDeltas.length; at++) {
      delta ^= checksumDeltas[at][(int) (sequence >>> (at * Byte.SIZE)) & 0xff];
    }
    return delta;
  }

  private int indexOf(long sequence) {
    return (int) (sequence % length);
  }
}
