package io.picsou.core.gc;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries that a receiver holds in memory. Entries that wait for delivery are bounded by the
 * receive window. Delivered entries that peers may still need are bounded by the retention buffer.
 * Stored frames are {@linkplain Frame#trimmed trimmed}, so they keep at most twice that memory
 * alive.
 *
 * <p>No two stored frames overlap, and {@code delivered() <= held() <= arrived() <= highest()}
 * always holds. Not thread-safe.
 */
public final class EntryStore {
  private static final long[] NO_BITS = {};

  private final long windowBytes;
  private final long retentionBytes;
  private final TreeMap<Long, Frame> waiting = new TreeMap<>();
  private final TreeMap<Long, Frame> retained = new TreeMap<>();

  /**
   * The replica that supplied each waiting frame, by the frame's first sequence number. The value
   * is null if the strategy does not track it, or after {@link #forgetOrigin}.
   */
  private final Map<Long, Peer> origins = new HashMap<>();

  /**
   * The maximal ranges of entries that have arrived, from first to last sequence number. The first
   * range always starts at 0.
   */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  private long delivered;

  /** The end of the first range. It is cached because every message needs it. */
  private long arrived;

  /**
   * Enough replicas have vouched for all entries up to this one. It is unlimited if the link needs
   * no vouching.
   */
  private long vouchedUpTo = Long.MAX_VALUE;

  private long waitingBytes;
  private long retainedBytes;
  private int entryBytes = EntryCodec.OVERHEAD_BYTES;

  /** The size and number of recently stored entries. Both are halved when they exceed a window. */
  private long recentBytes;

  private long recentEntries;

  public EntryStore(long windowBytes, long retentionBytes, long delivered) {
    this.windowBytes = windowBytes;
    this.retentionBytes = retentionBytes;
    this.delivered = delivered;
    putRange(0, delivered);
  }

  /** Returns the parts of a frame that have not arrived yet, in order. */
  public List<Frame> missingOf(Frame frame) {
    List<Frame> missing = new ArrayList<>();
    for (long from = nextMissing(frame.first()); from <= frame.last(); ) {
      long to = gapEnd(from, frame.last());
      missing.add(frame.slice(from, to));
      from = nextMissing(to + 1);
    }
    return missing;
  }

  /**
   * Stores entries that have not arrived before.
   *
   * @param from the replica that supplied them, for {@link #origin}; may be null
   * @return false if the window is full; the next entry to deliver always fits
   */
  public boolean add(Frame part, Peer from) {
    boolean isNext = part.first() == delivered + 1;
    if (!isNext && waitingBytes + part.sizeBytes() > capacityFor(part)) {
      return false;
    }
    waiting.put(part.first(), part.trimmed());
    origins.put(part.first(), from);
    entryBytes = part.sizeBytes() / part.count();
    if (recentBytes > windowBytes) {
      recentBytes /= 2;
      recentEntries /= 2;
    }
    recentBytes += part.sizeBytes();
    recentEntries += part.count();
    waitingBytes += part.sizeBytes();
    addRange(part.first(), part.last());
    return true;
  }

  /**
   * Entries that are more than a window ahead may fill only half of the window. The other half is
   * reserved for the missing entries before them, or a lagging receiver could never catch up.
   */
  private long capacityFor(Frame part) {
    return fitsWindow(part.last() - delivered) ? windowBytes : windowBytes / 2;
  }

  /**
   * Returns whether this many entries of the recent average size fit into an empty receive window.
   */
  public boolean fitsWindow(long entries) {
    return (double) entries * recentBytes <= (double) windowBytes * recentEntries;
  }

  /** Adds a range, and merges it with all ranges that touch or overlap it. */
  private void addRange(long first, long last) {
    long from = first;
    long to = last;
    for (Map.Entry<Long, Long> range = ranges.floorEntry(last + 1);
        range != null && range.getValue() >= first - 1;
        range = ranges.floorEntry(last + 1)) {
      ranges.remove(range.getKey());
      from = Math.min(from, range.getKey());
      to = Math.max(to, range.getValue());
    }
    putRange(from, to);
  }

  private void putRange(long first, long last) {
    ranges.put(first, last);
    if (first == 0) {
      arrived = last;
    }
  }

  /**
   * Removes and returns the next frame in order, or null if it has not arrived or lacks vouchers.
   */
  public Frame deliver() {
    if (vouchedUpTo <= delivered) {
      return null;
    }
    Frame next = waiting.remove(delivered + 1);
    if (next == null) {
      return null;
    }
    long last = Math.min(next.last(), vouchedUpTo);
    Peer origin = origins.remove(next.first());
    waitingBytes -= next.sizeBytes();
    // The rest of a partly vouched frame keeps waiting.
    putWaiting(next, last + 1, next.last(), origin);
    Frame vouched = next.slice(next.first(), last).trimmed();
    delivered = last;
    retained.put(vouched.first(), vouched);
    retainedBytes += vouched.sizeBytes();
    return vouched;
  }

  /** Skips all entries before {@code next}, so that delivery resumes there. */
  public void skipTo(long next) {
    removeWaiting(delivered + 1, next - 1);
    delivered = next - 1;
    vouchedUpTo = Math.max(vouchedUpTo, delivered);
    addRange(0, delivered);
  }

  /**
   * Allows acknowledging and delivering entries only up to this one. Returns whether the limit has
   * advanced.
   */
  public boolean setVouchedUpTo(long upTo) {
    boolean advanced = upTo > vouchedUpTo;
    vouchedUpTo = upTo;
    return advanced;
  }

  /** Drops an inclusive range of undelivered entries, so that they count as missing again. */
  public void drop(long first, long last) {
    removeWaiting(first, last);
    for (Map.Entry<Long, Long> range = ranges.floorEntry(last);
        range != null && range.getValue() >= first;
        range = ranges.floorEntry(last)) {
      ranges.remove(range.getKey());
      if (range.getKey() < first) {
        putRange(range.getKey(), first - 1);
      }
      if (range.getValue() > last) {
        putRange(last + 1, range.getValue());
      }
    }
  }

  /** Removes an inclusive range from the waiting frames, and splits the frames at its ends. */
  private void removeWaiting(long first, long last) {
    for (Map.Entry<Long, Frame> next = waiting.floorEntry(last);
        next != null && next.getValue().last() >= first;
        next = waiting.floorEntry(last)) {
      Frame frame = waiting.remove(next.getKey());
      Peer origin = origins.remove(frame.first());
      waitingBytes -= frame.sizeBytes();
      putWaiting(frame, frame.first(), first - 1, origin);
      putWaiting(frame, last + 1, frame.last(), origin);
    }
  }

  private void putWaiting(Frame frame, long from, long to, Peer origin) {
    if (from <= to) {
      Frame part = frame.slice(from, to).trimmed();
      waiting.put(from, part);
      origins.put(from, origin);
      waitingBytes += part.sizeBytes();
    }
  }

  /**
   * Returns the replica that supplied a whole range of waiting entries, or null if no single
   * replica did.
   */
  public Peer origin(long first, long last) {
    Peer origin = null;
    for (Frame part : parts(first, last, Long.MAX_VALUE)) {
      Peer next = origins.get(waiting.floorKey(part.first()));
      if (next == null || (origin != null && !origin.equals(next))) {
        return null;
      }
      origin = next;
    }
    return nextMissing(first) > last ? origin : null;
  }

  /** Keeps the waiting entries that a replica has supplied, but no longer attributes them to it. */
  public void forgetOrigin(Peer replica) {
    origins.replaceAll((first, origin) -> replica.equals(origin) ? null : origin);
  }

  public long delivered() {
    return delivered;
  }

  /** Returns the free space in the receive window. */
  public long freeBytes() {
    return windowBytes - waitingBytes;
  }

  /** Returns the average entry size of the frame that was stored last. */
  public int entryBytes() {
    return entryBytes;
  }

  /** All delivered entries after this sequence number are still retained. */
  public long retainedAfter() {
    return retained.isEmpty() ? delivered : retained.firstKey() - 1;
  }

  /** All entries up to this one have arrived, and enough replicas have vouched for them. */
  public long held() {
    return Math.min(arrived(), vouchedUpTo);
  }

  /** Everything up to here has arrived. */
  public long arrived() {
    return arrived;
  }

  /** The highest sequence that has arrived. */
  public long highest() {
    return ranges.lastEntry().getValue();
  }

  /**
   * Discards delivered entries up to {@code neededAfter}, and the oldest ones that exceed the
   * retention buffer.
   */
  public void release(long neededAfter) {
    while (!retained.isEmpty()) {
      Frame oldest = retained.firstEntry().getValue();
      if (oldest.last() > neededAfter && retainedBytes <= retentionBytes) {
        return;
      }
      retained.pollFirstEntry();
      retainedBytes -= oldest.sizeBytes();
    }
  }

  /** The frame that holds an entry, or null. */
  public Frame find(long sequence) {
    TreeMap<Long, Frame> part = sequence <= delivered ? retained : waiting;
    Map.Entry<Long, Frame> candidate = part.floorEntry(sequence);
    return candidate != null && candidate.getValue().last() >= sequence
        ? candidate.getValue()
        : null;
  }

  /**
   * Returns the stored entries of a range. It stops at the first gap, or once it has reached {@code
   * maxBytes}.
   */
  public List<Frame> parts(long first, long last, long maxBytes) {
    List<Frame> parts = new ArrayList<>();
    long left = maxBytes;
    Frame next = first > last ? null : find(first);
    while (next != null && left > 0) {
      Frame part = next.slice(Math.max(first, next.first()), Math.min(last, next.last()));
      parts.add(part);
      left -= part.sizeBytes();
      next = part.last() == last ? null : find(part.last() + 1);
    }
    return parts;
  }

  /**
   * Returns the end of the gap that starts at the missing entry {@code from}, but at most {@code
   * limit}.
   */
  public long gapEnd(long from, long limit) {
    Long next = ranges.ceilingKey(from);
    return next == null ? limit : Math.min(limit, next - 1);
  }

  /** Returns the first sequence number at or after {@code from} that has not arrived. */
  public long nextMissing(long from) {
    return Math.max(from, ranges.floorEntry(from).getValue() + 1);
  }

  /**
   * Returns the φ-list for the entries after {@link #held}. It has at most {@code phi} bits, and no
   * trailing zero words.
   */
  public long[] phiList(int phi) {
    long held = held();
    long limit = Math.min(held + phi, highest());
    if (limit <= held) {
      return NO_BITS;
    }
    BitSet bits = new BitSet((int) (limit - held));
    for (Map.Entry<Long, Long> range : ranges.headMap(limit, true).entrySet()) {
      if (range.getValue() > held) {
        long from = Math.max(range.getKey(), held + 1);
        bits.set((int) (from - held - 1), (int) (Math.min(range.getValue(), limit) - held));
      }
    }
    return bits.toLongArray();
  }
}
