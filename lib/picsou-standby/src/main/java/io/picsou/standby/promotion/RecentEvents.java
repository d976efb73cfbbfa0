package io.picsou.standby.promotion;

import io.etcd.jetcd.api.Event;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Reads the events of a standby's recent revisions. */
record RecentEvents(EtcdCaller etcd, EtcdConfig config) {
  /** Reading fewer keys than this takes less time than opening a watch. */
  static final int MIN_KEYS = 1_000;

  /** etcd loads all events after the start of a watch into memory. */
  private static final int MAX_REVISIONS = 5_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /**
   * Passes on the events of the revisions after one and up to another, except the known ones. It
   * sends no request if all are known.
   *
   * @return false if some may be missing, because they are compacted or too many, or because the
   *     user may not watch all keys
   */
  boolean read(long after, long upTo, LongPredicate isKnown, Consumer<Event> consumer)
      throws InterruptedException {
    long done = after;
    while (done < upTo && isKnown.test(done + 1)) {
      done++;
    }
    if (done >= upTo) {
      return done == upTo;
    }
    if (upTo - done > MAX_REVISIONS || !ClusterWatch.isAllowed(etcd)) {
      return false;
    }
    long last = upTo;
    while (isKnown.test(last)) {
      last--;
    }
    try (RevisionWatch watch = new ClusterWatch(config.withFastFailover(), null)) {
      while (done < last) {
        List<RevisionEvents> revisions = watch.next(LastRevision.stored(done, null), TIMEOUT);
        if (revisions == null) {
          return false;
        }
        for (RevisionEvents each : revisions) {
          done = each.revision();
          if (done <= last && !isKnown.test(done)) {
            each.events().forEach(consumer);
          }
        }
      }
      return true;
    } catch (RsmException e) {
      return false; // The caller reads the keys instead, and reports any cause that concerns that
      // too.
    }
  }
}
