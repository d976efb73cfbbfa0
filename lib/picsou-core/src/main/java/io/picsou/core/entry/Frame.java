package io.picsou.core.entry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A run of consecutive entries as one piece of encoded bytes ({@link EntryCodec}): the unit in
 * which entries are read, sent, verified, stored and forwarded. Slicing shares the bytes. Immutable
 * and thread-safe, as long as nobody writes to the array it was made of.
 */
public final class Frame {
  /** The entries' sizes differ, or are not known. */
  private static final int MIXED = 0;

  /** Of entries that nobody looked at; the digest of some may happen to be the same. */
  private static final long UNKNOWN = 0;

  private final long first;
  private final int count;
  private final ByteBuffer bytes;

  /** The encoded size of each entry; so entries are found without a look at those before them. */
  private final int entrySize;

  private final long digest;

  private Frame(long first, int count, int entrySize, long digest, ByteBuffer bytes) {
    this.first = first;
    this.count = count;
    this.entrySize = count == 1 ? bytes.limit() : entrySize;
    this.digest = digest;
    this.bytes = bytes;
  }

  /** Encodes consecutive entries; the list must not be empty. */
  public static Frame of(List<Entry> entries) {
    long size = 0;
    long next = entries.get(0).sequence();
    for (Entry entry : entries) {
      if (entry.sequence() != next++) {
        throw new IllegalArgumentException(
            "entry " + entry.sequence() + " where " + (next - 1) + " belongs");
      }
      size += EntryCodec.encodedBytes(entry);
    }
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size));
    entries.forEach(entry -> EntryCodec.encode(entry, out));
    return new Frame(entries.get(0).sequence(), entries.size(), MIXED, UNKNOWN, out.flip());
  }

  /**
   * Takes encoded bytes that came from elsewhere, after verifying every checksum and that the
   * sequences run on without a gap. The buffer's remaining bytes are shared, not copied.
   *
   * @throws CorruptEntryException naming the entry if anything is wrong
   */
  public static Frame verified(ByteBuffer encoded) {
    ByteBuffer bytes = encoded.slice();
    long first = 0;
    int count = 0;
    int entrySize = MIXED;
    long digest = UNKNOWN;
    for (int at = 0; at < bytes.limit(); count++) {
      int size = EntryCodec.verifyAt(bytes, at);
      long sequence = EntryCodec.sequenceAt(bytes, at);
      if (count == 0) {
        first = sequence;
        entrySize = size;
      } else if (size != entrySize) {
        entrySize = MIXED;
      }
      if (sequence != first + count || sequence < 1) {
        throw new CorruptEntryException(
            "entry " + sequence + " where " + (first + count) + " belongs");
      }
      digest = EntryDigest.next(digest, EntryCodec.checksumAt(bytes, at));
      at += size;
    }
    if (count == 0) {
      throw new CorruptEntryException("empty frame");
    }
    return new Frame(first, count, entrySize, digest, bytes);
  }

  /**
   * Takes encoded bytes whose entries the caller has verified already (the log reader has).
   *
   * @param first the sequence of the first entry
   * @param count how many entries the remaining bytes hold
   */
  public static Frame trusted(long first, int count, ByteBuffer encoded) {
    return new Frame(first, count, MIXED, UNKNOWN, encoded.slice());
  }

  /**
   * The same for entries that are all of one size, which is not verified either.
   *
   * @param count how many entries the remaining bytes hold, at least 1
   * @throws IllegalArgumentException if the bytes cannot be shared out like that
   */
  public static Frame uniform(long first, int count, ByteBuffer encoded) {
    ByteBuffer bytes = encoded.slice();
    if (bytes.limit() % count != 0) {
      throw new IllegalArgumentException(
          count + " entries of one size cannot have " + bytes.limit() + " bytes");
    }
    return new Frame(first, count, bytes.limit() / count, UNKNOWN, bytes);
  }

  /** The sequence of the first entry. */
  public long first() {
    return first;
  }

  /** The sequence of the last entry. */
  public long last() {
    return first + count - 1;
  }

  /** The number of entries, at least 1. */
  public int count() {
    return count;
  }

  /** Whether its first entry {@link Entry#isStart starts a snapshot}. */
  public boolean isStart() {
    return isStartAt(0);
  }

  /** The same of the entry at an offset of {@link #bytes}, where there must be one. */
  boolean isStartAt(int offset) {
    return HeaderScanner.has(bytes, offset, sizeAt(offset), Entry.START);
  }

  /** The encoded size. */
  public int sizeBytes() {
    return bytes.limit();
  }

  /**
   * The {@link EntryDigest} of its entries. That of verified ones is made while a processor has
   * them at hand, which is the cheapest moment. It does not reveal bytes that are overwritten after
   * that, so nobody may write to them.
   */
  public long digest() {
    long value = digest;
    for (int at = 0; digest == UNKNOWN && at < bytes.limit(); at += sizeAt(at)) {
      value = EntryDigest.next(value, EntryCodec.checksumAt(bytes, at));
    }
    return value;
  }

  /** A read-only view of the encoded entries, positioned at their start. */
  public ByteBuffer bytes() {
    return bytes.asReadOnlyBuffer();
  }

  /**
   * A view of the encoded entries, positioned at their start, through which the array behind them
   * can be had; for encoders that would copy what they may only read. Nobody may write to it.
   */
  public ByteBuffer sharedBytes() {
    return bytes.duplicate();
  }

  /**
   * The part from one sequence to another, both included and both within this frame; shares the
   * bytes.
   */
  public Frame slice(long from, long to) {
    if (from < first || to > last() || from > to) {
      throw new IllegalArgumentException(from + "-" + to + " is not within " + this);
    }
    if (from == first && to == last()) {
      return this;
    }
    int start = offsetAfter(0, from - first);
    int end = to == last() ? bytes.limit() : offsetAfter(start, to - from + 1);
    return part(from, to, start, end);
  }

  /** Something that depends on an entry's place and size. */
  @FunctionalInterface
  public interface OfEntry {
    /**
     * @param bytes the encoded size of the entry
     */
    long of(long sequence, int bytes);
  }

  /** Takes the pieces of a frame. */
  @FunctionalInterface
  public interface Pieces {
    /**
     * @param key the key of every entry of the piece
     */
    void take(Frame piece, long key);
  }

  /**
   * Cuts this frame where the key of its entries changes; the pieces share the bytes.
   *
   * @param keys asked for every entry, or for one of each piece if all have the same size
   * @param runLengths how many entries of its size have the same key, from this one on; at least 1
   */
  public void cut(OfEntry keys, OfEntry runLengths, Pieces pieces) {
    if (entrySize == MIXED) {
      cutMixedSizes(keys, pieces);
      return;
    }
    for (int done = 0; done < count; ) {
      long from = first + done;
      int taken = (int) Math.min(count - done, runLengths.of(from, entrySize));
      pieces.take(slice(from, from + taken - 1), keys.of(from, entrySize));
      done += taken;
    }
  }

  /** In one walk over the entries' lengths. */
  private void cutMixedSizes(OfEntry keys, Pieces pieces) {
    int start = 0;
    long from = first;
    long key = keys.of(first, sizeAt(0));
    long sequence = first;
    for (int at = 0; at < bytes.limit(); sequence++) {
      int size = sizeAt(at);
      long next = keys.of(sequence, size);
      if (next != key) {
        pieces.take(part(from, sequence - 1, start, at), key);
        start = at;
        from = sequence;
        key = next;
      }
      at += size;
    }
    pieces.take(part(from, last(), start, bytes.limit()), key);
  }

  /** Whether another frame's bytes lie right behind these in the same array. */
  public boolean adjoins(Frame next) {
    return bytes.hasArray()
        && next.bytes.hasArray()
        && bytes.array() == next.bytes.array()
        && bytes.arrayOffset() + bytes.limit() == next.bytes.arrayOffset();
  }

  /** The entries between two offsets of {@link #bytes}. */
  Frame part(long from, long to, int start, int end) {
    return from == first && to == last()
        ? this
        : new Frame(
            from, (int) (to - from + 1), entrySize, UNKNOWN, bytes.slice(start, end - start));
  }

  /**
   * Decodes every entry, copying keys, payloads and header values out. It does not verify checksums
   * again.
   */
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>(count);
    for (int at = 0; at < bytes.limit(); at += sizeAt(at)) {
      entries.add(EntryCodec.decodeVerifiedAt(bytes, at, sizeAt(at)));
    }
    return entries;
  }

  /** The encoded size of the entry at an offset of {@link #bytes}, where there must be one. */
  public int sizeAt(int offset) {
    return entrySize == MIXED ? EntryCodec.sizeAt(bytes, offset) : entrySize;
  }

  private int offsetAfter(int from, long entries) {
    if (entrySize != MIXED) {
      return from + (int) entries * entrySize;
    }
    int at = from;
    for (long i = 0; i < entries; i++) {
      at += EntryCodec.sizeAt(bytes, at);
    }
    return at;
  }

  @Override
  public String toString() {
    return "frame " + first + "-" + last() + " (" + sizeBytes() + " B)";
  }
}
