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
 * What a receiver holds: entries that wait for delivery, bounded by the receive window, and behind
 * them delivered ones that local peers may still need, bounded by the retention. No two frames
 * overlap.
 */
public final class EntryStore {
  private static final long[] NO_BITS = {};

  private final long windowBytes;
  private final long retentionBytes;
  private final TreeMap<Long, Frame> waiting = new TreeMap<>();
  private final TreeMap<Long, Frame> retained = new TreeMap<>();

  /** Which replica brought each frame that waits, by its first entry; null if nobody asks. */
  private final Map<Long, Peer> origins = new HashMap<>();

  /** Where each unbroken run of arrived entries starts and ends. The first run starts at 0. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  private long delivered;

  /** The end of the first run, kept apart because every message asks for it. */
  private long arrived;

  /** Others vouch for everything up to here, or nobody has to. */
  private long vouchedUpTo = Long.MAX_VALUE;

  private long waitingBytes;
  private long retainedBytes;
  private int entryBytes = EntryCodec.OVERHEAD_BYTES;

  public EntryStore(long windowBytes, long retentionBytes, long delivered) {
    this.windowBytes = windowBytes;
    this.retentionBytes = retentionBytes;
    this.delivered = delivered;
    putRange(0, delivered);
  }

  /** The parts of a frame that are not held yet, in order; usually all of it or nothing. */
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
   * Stores a part that is not held yet.
   *
   * @param from as {@link #origin} tells it; may be null
   * @return false if the window is full; the next entry to deliver always fits
   */
  public boolean add(Frame part, Peer from) {
    boolean isNext = part.first() == delivered + 1;
    if (!isNext && waitingBytes + part.sizeBytes() > capacityFor(part)) {
      return false;
    }
    waiting.put(part.first(), part);
    origins.put(part.first(), from);
    entryBytes = part.sizeBytes() / part.count();
    waitingBytes += part.sizeBytes();
    addRange(part.first(), part.last());
    return true;
  }

  /**
   * What lies within the window fits with all that is missing before it. Half of the window is left
   * for that by what lies beyond, or who was left behind could not catch up.
   */
  private long capacityFor(Frame part) {
    boolean withinWindow = part.last() - arrived() <= windowBytes / entryBytes;
    return withinWindow ? windowBytes : windowBytes / 2;
  }

  /** Makes one run of entries and all runs that touch or overlap them. */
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
    arrived = first == 0 ? last : arrived;
  }

  /** The next run in order that was vouched for, or null. */
  public Frame deliver() {
    Frame next = vouchedUpTo <= delivered ? null : waiting.remove(delivered + 1);
    if (next != null) {
      long last = Math.min(next.last(), vouchedUpTo);
      waitingBytes -= next.sizeBytes();
      putWaiting(next, last + 1, next.last(), origins.remove(next.first()));
      next = next.slice(next.first(), last);
      delivered = last;
      retained.put(next.first(), next);
      retainedBytes += next.sizeBytes();
    }
    return next;
  }

  /** Delivers from a sequence on; what is missing before it is given up. */
  public void skipTo(long next) {
    removeWaiting(delivered + 1, next - 1);
    delivered = next - 1;
    vouchedUpTo = Math.max(vouchedUpTo, delivered);
    addRange(0, delivered);
  }

  /**
   * Others vouch for the entries up to this one: the store holds and delivers only these. Returns
   * whether they are more than before.
   */
  public boolean setVouchedUpTo(long upTo) {
    boolean advanced = upTo > vouchedUpTo;
    vouchedUpTo = upTo;
    return advanced;
  }

  /** Forgets entries that are not delivered, as if they had never come; both ends included. */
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

  /** Takes entries out of those that wait; both ends included. */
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
      Frame part = frame.slice(from, to);
      waiting.put(from, part);
      origins.put(from, origin);
      waitingBytes += part.sizeBytes();
    }
  }

  /** The replica that brought all of some entries that wait; null if there is none. */
  public Peer origin(long first, long last) {
    Peer origin = null;
    for (Frame part : parts(first, last, Long.MAX_VALUE)) {
      Peer next = origins.get(waiting.floorKey(part.first()));
      if (origin != null && !origin.equals(next)) {
        return null;
      }
      origin = next;
    }
    return nextMissing(first) > last ? origin : null;
  }

  public long delivered() {
    return delivered;
  }

  /** How much the window still has room for. */
  public long freeBytes() {
    return windowBytes - waitingBytes;
  }

  /** How large entries were of late, on average. */
  public int entryBytes() {
    return entryBytes;
  }

  /** Everything behind this sequence that was delivered is retained. */
  public long retainedAfter() {
    return retained.isEmpty() ? delivered : retained.firstKey() - 1;
  }

  /** Everything up to here has arrived, and was vouched for. */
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

  /** Lets delivered entries go that no peer needs from here, or that exceed the retention. */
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

  /** The store's entries of a range, up to the first gap or to about so many bytes. */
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

  /** The end of the gap that starts right behind a sequence that is held, at most {@code limit}. */
  public long gapEnd(long from, long limit) {
    Long next = ranges.ceilingKey(from);
    return next == null ? limit : Math.min(limit, next - 1);
  }

  /** The first sequence from here on that is not held. */
  public long nextMissing(long from) {
    return Math.max(from, ranges.floorEntry(from).getValue() + 1);
  }

  /**
   * The φ-list behind {@link #held}, with at most {@code phi} bits and no empty words at its end.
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
