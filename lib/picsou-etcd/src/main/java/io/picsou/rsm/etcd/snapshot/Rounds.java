package io.picsou.rsm.etcd.snapshot;

/**
 * Decides where a replica goes on that has lost its place in the source's history: at the first
 * marker of the latest snapshot if that can still be read, else with a new snapshot. Not
 * thread-safe.
 */
public final class Rounds {
  /** How long a snapshot under way may stand still before another one begins. */
  static final long PATIENCE_MICROS = 5_000_000;

  private final String keys;
  private final int partBytes;
  private long tried;
  private long seen;
  private long seenMicros;

  /**
   * @param keys the digest of the keys that the log carries
   * @param partBytes how large a part of a new snapshot may be
   */
  public Rounds(String keys, int partBytes) {
    this.keys = keys;
    this.partBytes = partBytes;
  }

  /**
   * The marker in the source.
   *
   * @param revision in which it was written
   */
  public record Found(Marker marker, long revision) {
    /** The revision of the snapshot's first marker. */
    public long start() {
      return marker.isFirst() ? revision : marker.start();
    }
  }

  /**
   * What to do next. One of the two is given, or neither: then ask again later.
   *
   * @param join the revision of the first marker to read on from; 0 if none
   * @param begin the marker to write if the source still has the one that was found; null if none
   */
  public record Step(long join, Marker begin) {
    private static final Step WAIT = new Step(0, null);
  }

  /**
   * The next step towards a new place. To be asked again after each failure.
   *
   * @param found null if the source has no marker
   * @param revision that the source has got to
   * @param last the last sequence that this replica has given
   */
  public Step next(Found found, long revision, long last, long nowMicros) {
    if (found == null) {
      return begin(Math.max(nowMicros, last), revision);
    }
    long start = found.start();
    boolean same = found.marker().keys().equals(keys);
    if (same && start != tried && start + found.marker().shift() > last) {
      tried = start;
      return new Step(start, null);
    }
    if (same && !found.marker().isEnd() && movesOn(found.revision(), nowMicros)) {
      return Step.WAIT;
    }
    long used = Math.max(last, revision + found.marker().shift());
    return begin(Math.max(nowMicros, used), revision);
  }

  private boolean movesOn(long revision, long nowMicros) {
    if (revision != seen) {
      seen = revision;
      seenMicros = nowMicros;
    }
    return nowMicros - seenMicros < PATIENCE_MICROS;
  }

  /**
   * The new sequences are above the time in microseconds. No log gets there by counting, so no
   * replica has used them, even if the source was restored.
   */
  private Step begin(long used, long revision) {
    return new Step(0, Marker.first(used - revision, partBytes, keys));
  }
}
