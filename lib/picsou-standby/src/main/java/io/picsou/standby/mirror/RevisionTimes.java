package io.picsou.standby.mirror;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Derives up to which time a mirror's target is complete. If the source had a revision at some
 * time, then a target with that revision has all earlier writes. The mirror thus needs no heartbeat
 * in its source. An instance covers one history of the source. Thread-safe.
 */
final class RevisionTimes {
  /** At one sample per second, this covers a lag of a day. A longer lag is overstated. */
  private static final int MAX_SAMPLES = 86_400;

  private final NavigableMap<Long, Long> millisByRevision = new TreeMap<>();
  private long applied;

  /** Reads the current revision of the source with a linearizable request. */
  interface Source {
    long revision() throws InterruptedException;
  }

  RevisionTimes(long applied) {
    this.applied = applied;
  }

  /**
   * Takes a sample, and returns its revision.
   *
   * @param nowMillis the time before the request, because a later write may be missing from its
   *     response
   */
  long sample(long nowMillis, Source source) throws InterruptedException {
    long appliedBefore;
    synchronized (this) {
      appliedBefore = applied;
    }
    long revision = source.revision();
    synchronized (this) {
      // A source with a lower revision was restored, so its revisions say nothing about the target.
      if (revision >= appliedBefore && millisByRevision.size() < MAX_SAMPLES) {
        millisByRevision.put(revision, nowMillis);
      }
    }
    return revision;
  }

  /**
   * Returns the time up to which a complete copy of a revision has all writes, or 0 if it is
   * unknown.
   */
  synchronized long advanceTo(long revision) {
    applied = revision;
    Map.Entry<Long, Long> reached = millisByRevision.floorEntry(revision);
    if (reached == null) {
      return 0;
    }
    millisByRevision.headMap(reached.getKey()).clear();
    return reached.getValue();
  }
}
