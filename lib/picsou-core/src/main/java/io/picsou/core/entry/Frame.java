package io.picsou.core.entry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of consecutive entries, encoded by {@link EntryCodec}. Entries are read, sent, verified,
 * stored and forwarded in frames. Slices share the bytes of their frame. A frame is immutable and
 * thread-safe, provided that its backing array is never modified.
 */
public final class Frame {
  /** The entries' sizes differ, or are not known. */
  private static final int MIXED = 0;

  /**
   * The digest has not been computed. A real digest of 0 is harmless, because it is just computed
   * again.
   */
  private static final long UNKNOWN = 0;

  private final long first;
  private final int count;
  private final ByteBuffer bytes;

  /**
   * The encoded size of every entry, or {@link #MIXED}. If it is known, an entry is found without
   * scanning the earlier ones.
   */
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
      if (entry.sequence() != next) {
        throw new IllegalArgumentException(
            "entry " + entry.sequence() + " where " + next + " belongs");
      }
      next++;
      size += EntryCodec.encodedBytes(entry);
    }
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size));
    entries.forEach(entry -> EntryCodec.encode(entry, out));
    return new Frame(entries.get(0).sequence(), entries.size(), MIXED, UNKNOWN, out.flip());
  }

  /**
   * Wraps untrusted bytes, after verifying every checksum and that the sequence numbers are
   * consecutive. The buffer's remaining bytes are not copied.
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
   * Wraps encoded entries that the caller, such as a log reader, has already verified.
   *
   * @param first the sequence of the first entry
   * @param count how many entries the remaining bytes hold
   */
  public static Frame trusted(long first, int count, ByteBuffer encoded) {
    return new Frame(first, count, MIXED, UNKNOWN, encoded.slice());
  }

  /**
   * Like {@link #trusted}, for entries that all have the same size. The sizes are not verified.
   *
   * @param count how many entries the remaining bytes hold, at least 1
   * @throws IllegalArgumentException if the number of bytes is not a multiple of the count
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

  /**
   * Returns whether the entry at an offset of {@link #bytes} starts a snapshot. An entry must begin
   * at that offset.
   */
  boolean isStartAt(int offset) {
    return HeaderScanner.has(bytes, offset, sizeAt(offset), Entry.START);
  }

  /** The encoded size. */
  public int sizeBytes() {
    return bytes.limit();
  }

  /**
   * Returns the {@link EntryDigest} of the entries. For a verified frame it was computed during
   * verification, while the bytes were in the CPU cache, so it does not reveal later changes to
   * them.
   */
  public long digest() {
    if (digest != UNKNOWN) {
      return digest;
    }
    long value = 0;
    for (int at = 0; at < bytes.limit(); at += sizeAt(at)) {
      value = EntryDigest.next(value, EntryCodec.checksumAt(bytes, at));
    }
    return value;
  }

  /** A read-only view of the encoded entries, positioned at their start. */
  public ByteBuffer bytes() {
    return bytes.asReadOnlyBuffer();
  }

  /**
   * Returns a view of the encoded entries that exposes the backing array, for encoders that would
   * have to copy a read-only buffer. The caller must not write to it.
   */
  public ByteBuffer sharedBytes() {
    return bytes.duplicate();
  }

  /**
   * Returns the entries of an inclusive range, which must lie within this frame. The bytes are
   * shared.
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

  /** Returns the size of the memory that this frame keeps alive, which slices share. */
  public int backingBytes() {
    return bytes.hasArray() ? bytes.array().length : bytes.limit();
  }

  /** Returns whether this frame and another one keep the same memory alive. */
  @SuppressWarnings("ReferenceEquality") // The frames must share one array.
  public boolean sharesMemoryWith(Frame other) {
    return bytes.hasArray() && other.bytes.hasArray() && bytes.array() == other.bytes.array();
  }

  /**
   * Returns the same entries in at most twice their size of memory, which may need a copy. A buffer
   * that is bounded by {@link #sizeBytes} calls this for slices. Otherwise a peer could make it
   * keep a frame of 64 MiB alive for each small entry.
   */
  public Frame trimmed() {
    if (backingBytes() / 2 <= sizeBytes()) {
      return this;
    }
    ByteBuffer copy = ByteBuffer.allocate(sizeBytes()).put(sharedBytes()).flip();
    return new Frame(first, count, entrySize, digest, copy);
  }

  /** A function of an entry's sequence number and size. */
  @FunctionalInterface
  public interface OfEntry {
    /**
     * Returns the value for one entry.
     *
     * @param bytes the encoded size of the entry
     */
    long of(long sequence, int bytes);
  }

  /** Receives the pieces that {@link #cut} produces. */
  @FunctionalInterface
  public interface Pieces {
    /**
     * Receives the next piece.
     *
     * @param key the key of every entry of the piece
     */
    void take(Frame piece, long key);
  }

  /**
   * Cuts this frame wherever a function of its entries changes its value. That value is called the
   * key here, and is unrelated to {@link Entry#key}. The pieces share the bytes.
   *
   * @param keys called for every entry, or once per piece if all entries have the same size
   * @param runLengths returns how many consecutive entries of the given size have the same key,
   *     starting with the given entry; at least 1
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

  /** Cuts a frame whose entries differ in size, in one pass over their length fields. */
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

  /** Returns whether another frame's bytes directly follow this frame's bytes in the same array. */
  public boolean adjoins(Frame next) {
    return sharesMemoryWith(next)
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

  /** Returns the encoded size of the entry that begins at an offset of {@link #bytes}. */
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
