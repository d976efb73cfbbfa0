package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Chooses the limit and the end of each range request of a scan, from what earlier responses have
 * shown. A later scan can reuse it, even at another revision.
 *
 * <p>etcd walks over all keys in the requested range to count them, whatever the limit is.
 * Requesting the whole remaining range for each page would therefore take quadratic time. This
 * class keeps a stack of nested upper bounds, each with the number of keys that remain below it. If
 * the innermost one has too many, it adds a nearer bound, which {@link KeyDensityEstimator}
 * estimates. Not thread-safe.
 */
public final class RangeMemory {
  private static final int PAGE_BYTES = 1 << 20;
  private static final int INITIAL_LIMIT = 16;

  /** Bounds the response if the next values are much larger than the previous ones. */
  private static final int MAX_LIMIT = 1_000;

  /** A range with up to this many keys is cheap for etcd, and needs no nearer bound. */
  private static final long MAX_CHEAP_KEYS = 4_000;

  /** The number of keys that a new bound should have below it. */
  private static final int TARGET_KEYS = 2_000;

  /**
   * After this many consecutive bounds with hardly any keys, the expected keys have probably been
   * deleted, so the enclosing bound is used.
   */
  private static final int MAX_SPARSE_BOUNDS = 50;

  /** An upper bound, and how many keys remain below it. The number is -1 until it is known. */
  private static final class Bound {
    private final ByteString end;
    private long remainingKeys = -1;

    private Bound(ByteString end) {
      this.end = end;
    }
  }

  private final int pageBytes;
  private int nextLimit = INITIAL_LIMIT;
  private volatile long remainingKeys = -1;

  /** The innermost first, the whole range last. */
  private final Deque<Bound> bounds = new ArrayDeque<>();

  private final KeyDensityEstimator density = new KeyDensityEstimator();

  /** How many consecutive new bounds had hardly any keys below them. */
  private int sparseBounds;

  private boolean isNewBound;

  /** Aims at pages of 1 MiB. */
  public RangeMemory() {
    this(PAGE_BYTES);
  }

  /** Aims at pages of about this many bytes. */
  public RangeMemory(int pageBytes) {
    this.pageBytes = pageBytes;
  }

  /**
   * Returns an estimate of the keys that remain after the last response, or -1 before the first
   * one. Any thread may call it.
   */
  public long keysLeft() {
    return remainingKeys;
  }

  /**
   * Chooses the range end for the next request, and remembers it as the innermost bound.
   *
   * @param from the first key to read
   * @param rangeEnd the exclusive end of the whole range; empty if there is none
   */
  ByteString end(ByteString from, ByteString rangeEnd) {
    if (bounds.isEmpty() || !bounds.getLast().end.equals(rangeEnd)) {
      bounds.clear();
      bounds.add(new Bound(rangeEnd));
    }
    while (bounds.size() > 1 && isPassed(bounds.getFirst(), from)) {
      bounds.removeFirst();
    }
    Bound inner = bounds.getFirst();
    isNewBound = inner.remainingKeys > MAX_CHEAP_KEYS && sparseBounds < MAX_SPARSE_BOUNDS;
    if (isNewBound) {
      bounds.addFirst(new Bound(nearerEnd(from, inner.end)));
    }
    return bounds.getFirst().end;
  }

  private static boolean isPassed(Bound bound, ByteString from) {
    return bound.remainingKeys == 0 || KeyInterval.ORDER.compare(bound.end, from) <= 0;
  }

  /**
   * Estimates a new bound by cutting {@code from} after some bytes, and increasing the byte there.
   * For example, {@code pods/abc} may give {@code pods/d}. An earlier cut and a larger increase
   * both include more keys, so each sparse bound in a row makes the next one reach further.
   */
  private ByteString nearerEnd(ByteString from, ByteString end) {
    int minDepth = KeyInterval.common(from, end);
    int widening = Math.max(0, sparseBounds - 1);
    int depth = Math.max(minDepth, density.depth(minDepth, TARGET_KEYS) - widening);
    int steps = Math.max(density.steps(minDepth, depth, TARGET_KEYS), widening);
    ByteString cut = density.raise(new KeyInterval(from, end), depth, steps);
    return new KeyInterval(from, end).contains(cut) ? cut : end;
  }

  /**
   * Returns the limit for the next request. It shrinks with each call until a response arrives, in
   * case the response was too large.
   */
  int takeLimit() {
    int next = nextLimit;
    nextLimit = Math.max(1, nextLimit / 4);
    return next;
  }

  /** Learns from the response to a request that had this limit and the last {@link #end}. */
  void onResponse(RangeResponse response, int limit) {
    int received = response.getKvsCount();
    long inRange = response.getCount();
    Bound requested = bounds.getFirst();
    if (requested.remainingKeys < 0) {
      requested.remainingKeys = inRange;
    }
    // Keys may have been created or deleted since the bounds were counted.
    long countChange = inRange - requested.remainingKeys;
    for (Bound each : bounds) {
      each.remainingKeys = Math.max(0, each.remainingKeys + countChange - received);
    }
    remainingKeys = bounds.getLast().remainingKeys;
    if (isNewBound && inRange > MAX_CHEAP_KEYS) {
      density.resetCounts();
    }
    for (KeyValue each : response.getKvsList()) {
      density.add(each.getKey());
    }
    sparseBounds = isNewBound && inRange < limit / 4 ? sparseBounds + 1 : 0;
    long fitting = (long) pageBytes * received / Math.max(1, response.getSerializedSize());
    long next = received == 0 ? limit : Math.min(fitting, 4L * limit);
    nextLimit = (int) Math.max(1, Math.min(next, MAX_LIMIT));
  }
}
