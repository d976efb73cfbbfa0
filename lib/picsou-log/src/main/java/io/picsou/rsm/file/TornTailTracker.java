package io.picsou.rsm.file;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks a log's torn tail, and logs one warning if it persists. */
final class TornTailTracker {
  private static final Logger LOG = LoggerFactory.getLogger(TornTailTracker.class);

  /** A tail that is unchanged for this long is not an append in progress. */
  static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Path path;
  private volatile TornTail tail;
  private long since;
  private volatile boolean logged;

  TornTailTracker(Path path) {
    this.path = path;
  }

  /**
   * Records the torn tail that the last read found, or null if there was none.
   *
   * @return whether this call logged the warning
   */
  boolean observe(TornTail found, long nowNanos) {
    if (!Objects.equals(found, tail)) {
      tail = found;
      since = nowNanos;
      logged = false;
      return false;
    }
    if (found == null || logged || nowNanos - since < WARN_AFTER_NANOS) {
      return false;
    }
    LOG.warn("{} ends in a {}; waiting for its writer to complete or truncate it", path, found);
    logged = true;
    return true;
  }

  /**
   * Warns of a file of which nothing was read, in case the reader ends before the usual warning.
   */
  void onClose() {
    TornTail last = tail;
    if (last != null && last.offset() == 0 && !logged) {
      logged = true;
      LOG.warn("Nothing of {} was read, because it is a {}", path, last);
    }
  }

  /** Returns the torn tail that the last read found, or null. */
  TornTail tail() {
    return tail;
  }
}
