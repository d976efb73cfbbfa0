package io.picsou.rsm.etcd.internal.write;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.ClusterWatch;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.Page;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out what others write to a target, from its history if possible, else by looking through
 * its keys. A revision that does not change the mark is of others. If a call throws a retriable
 * exception, the same call goes on later. Not thread-safe.
 */
final class ForeignWriteDetector implements AutoCloseable {
  /** Over a longer history than this it may be cheaper to look through the keys. */
  static final long LONG_HISTORY = 5_000;

  /** A revision of the history costs the target about as much as so many keys do. */
  private static final int KEYS_PER_REVISION = 20;

  /** Over so many revisions of the writer's own the watch is kept open. */
  private static final long NEAR = 100;

  /** Looking through all keys again and again may take one part in so many of the time. */
  private static final int COST = 20;

  /** From so many keys of its own on, a writer that may not watch looks through all keys. */
  private static final int MOST_OWN = 100_000;

  private static final long UNKNOWN = -1;
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

  private final EtcdCaller target;
  private final EtcdConfig config;
  private final KeyPages pages;
  private final ByteString markKey;
  private final KeyIntervals scope;
  private final Duration patience;

  /** Up to this revision it is known what others have written. */
  private long known = UNKNOWN;

  /** Whether the target's user may not watch it. */
  private boolean blind;

  /**
   * Then: the keys that this writer has written or looked at behind what is known, and the
   * revisions in which they were written last.
   */
  private final Map<ByteString, Long> own = new HashMap<>();

  /** Keys that others had written when this writer was about to change them. */
  private final Map<ByteString, Boolean> met = new HashMap<>();

  /** How many keys the target had when they were looked through last. */
  private long scannedKeys;

  private long nextScanNanos = System.nanoTime();
  private ClusterWatch watch;

  /** The last revision that the watch has given, and what others have changed until then. */
  private long watched;

  private Map<ByteString, Boolean> seen = new HashMap<>();

  ForeignWriteDetector(
      EtcdCaller target,
      EtcdConfig config,
      KeyPages pages,
      ByteString markKey,
      KeyIntervals scope,
      Duration patience) {
    this.target = target;
    this.config = config.failingOver();
    this.pages = pages;
    this.markKey = markKey;
    this.scope = scope;
    this.patience = patience;
  }

  /** Another writer has moved the mark, and has seen what others had written until then. */
  void forget() {
    lookFrom(UNKNOWN);
    own.clear();
  }

  /** From now on {@link #find} tells what comes behind a revision. */
  void lookFrom(long revision) {
    close();
    known = revision;
  }

  /** This revision is the writer's own, and has changed these keys. */
  void wrote(long revision, Collection<ByteString> keys) {
    known = revision == known + 1 ? revision : known;
    if (blind) {
      keys.forEach(key -> own.put(key, revision));
    }
    if (own.size() > MOST_OWN) {
      nextScanNanos = System.nanoTime(); // after it they need not be remembered
    }
  }

  /** Others may have written some keys that were to be changed: looks which ones. */
  void refused(Collection<ByteString> keys, long written) throws InterruptedException {
    nextScanNanos = System.nanoTime();
    for (ByteString key : blind ? keys : List.<ByteString>of()) {
      long last = target.get("reading a foreign key", key, 0).getModRevision();
      if (last > known && last != written && last != ownRevision(key)) {
        met.put(key, false);
      }
      own.put(key, last);
    }
  }

  /** The last revision up to which it is known what others have written; -1 if that is not so. */
  long known() {
    return known;
  }

  /** The revision of a key that was written or looked at since; 0 for others. */
  long ownRevision(ByteString key) {
    return own.getOrDefault(key, 0L);
  }

  /**
   * What others have written behind {@link #known}, which must not be -1.
   *
   * @param mark as the writer has left it; of version 0 if there is none
   * @param newest the target's revision
   * @return the keys, and whether each was deleted
   */
  Map<ByteString, Boolean> find(KeyValue mark, long newest) throws InterruptedException {
    // The last revision is often the writer's own, and need not come back over a slow line.
    long written = mark.getModRevision();
    long last = newest == written ? newest - 1 : newest;
    if (known >= last) {
      known = newest;
      return Map.of();
    }
    Map<ByteString, Boolean> found =
        blind ? scanNowAndThen(written, newest) : look(last, written, newest);
    found.putAll(met);
    met.clear();
    found.keySet().removeIf(key -> !scope.contains(key));
    return found;
  }

  private Map<ByteString, Boolean> look(long last, long written, long newest)
      throws InterruptedException {
    if (newest - known > Math.max(LONG_HISTORY, scannedKeys / KEYS_PER_REVISION)) {
      return scan(written, newest);
    }
    try {
      Map<ByteString, Boolean> found = readHistory(last);
      known = newest;
      return found;
    } catch (LostPlaceException e) {
      return scan(written, newest);
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      blind = true;
      return scanNowAndThen(written, newest);
    }
  }

  /**
   * The watch stays open while others are at work, also when it has got further than was asked.
   * etcd serves a new watch of past revisions only ten times a second.
   */
  private Map<ByteString, Boolean> readHistory(long last) throws InterruptedException {
    if (watch == null || known - watched > NEAR) {
      close();
      watch = new ClusterWatch(config, null);
      watched = known;
    }
    long deadline = System.nanoTime() + patience.toNanos();
    while (watched < last) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        throw new UnansweredException(
            "the target's history is still to come from revision " + watched);
      }
      List<RevisionEvents> revisions =
          watch.next(LastRevision.stored(watched, null), Duration.ofNanos(left));
      if (revisions != null) {
        revisions.forEach(this::take);
      }
    }
    Map<ByteString, Boolean> found = seen;
    seen = new HashMap<>();
    return found;
  }

  private void take(RevisionEvents revision) {
    watched = revision.revision();
    List<Event> events = revision.events();
    if (events.stream().noneMatch(each -> each.getKv().getKey().equals(markKey))) {
      events.forEach(
          each -> seen.put(each.getKv().getKey(), each.getType() == Event.EventType.DELETE));
    }
  }

  private Map<ByteString, Boolean> scanNowAndThen(long written, long newest)
      throws InterruptedException {
    long begin = System.nanoTime();
    if (begin - nextScanNanos < 0) {
      return new HashMap<>();
    }
    Map<ByteString, Boolean> found = scan(written, newest);
    long end = System.nanoTime();
    nextScanNanos = end + Math.max(FIRST_PAUSE.toNanos(), COST * (end - begin));
    return found;
  }

  /**
   * Finds the keys that are newer than what is known. A writer that may watch looks before each
   * transaction, so only its last one is among them. Deletions leave no trace.
   */
  private Map<ByteString, Boolean> scan(long written, long newest) throws InterruptedException {
    Map<ByteString, Long> newer = newerKeys();
    newer.entrySet().removeIf(each -> each.getValue() == ownRevision(each.getKey()));
    newer.values().removeIf(revision -> revision == written);
    if (newer.values().stream().anyMatch(revision -> revision > newest)
        && target.get("reading the checkpoint", markKey, 0).getModRevision() != written) {
      newer.values().removeIf(revision -> revision > newest); // another writer has taken over
    }
    lookFrom(newest);
    own.clear();
    return new HashMap<>(Maps.transformValues(newer, revision -> false));
  }

  /** Reads the keys as they are now, because a compaction may remove any revision meanwhile. */
  private Map<ByteString, Long> newerKeys() throws InterruptedException {
    Map<ByteString, Long> newer = new HashMap<>();
    Page.Reader all = pages.at(0, scope, true);
    long keys = 0;
    Page page;
    do {
      page = all.next();
      keys += page.items().size();
      page.items().stream()
          .filter(each -> each.revision() > known)
          .forEach(each -> newer.put(each.rest(), each.revision()));
    } while (!page.last());
    scannedKeys = keys;
    return newer;
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
      watch = null;
      seen.clear();
    }
  }
}
