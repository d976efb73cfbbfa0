package io.picsou.etcd.replication.write;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the writes that other clients have made to the target.
 *
 * <p>Every transaction of the replication writes the checkpoint, so a revision that does not is
 * foreign. The detector normally watches the target's history for such revisions. If the history is
 * compacted or too long, it scans all keys for newer mod revisions instead, which cannot find
 * deletions. If the etcd user has no permission to watch, it scans periodically, and remembers the
 * writer's own keys between the scans.
 *
 * <p>After a retriable exception, the caller repeats the call. Not thread-safe.
 */
final class ForeignWriteDetector implements AutoCloseable {
  /** If more revisions than this are unchecked, a scan of all keys may be cheaper than a watch. */
  static final long MAX_WATCHED_REVISIONS = 5_000;

  /** Each key that is read after a refused transaction costs one round trip. */
  private static final int MAX_KEYS_READ_SINGLY = 128;

  /** Watching one revision costs the target about as much as scanning this many keys. */
  private static final int KEYS_PER_REVISION = 20;

  /**
   * If the watch lags by more than this many of the writer's own revisions, it is reopened instead
   * of reading through them.
   */
  private static final long MAX_WATCH_LAG = 100;

  /** The pause between periodic scans is this many times as long as the last scan. */
  private static final int SCAN_PAUSE_FACTOR = 20;

  /** A periodic scan is forced when more than this many of the writer's own keys are remembered. */
  private static final int MAX_OWN_KEYS = 100_000;

  private static final long UNKNOWN = -1;
  private static final Duration MIN_SCAN_PAUSE = Duration.ofSeconds(1);

  private final EtcdCaller target;
  private final EtcdConfig config;
  private final KeyPages pages;
  private final ByteString checkpointKey;
  private final KeyIntervals scope;
  private final Duration timeout;

  /**
   * All foreign writes up to this revision have been found. It is {@link #UNKNOWN} until {@link
   * #startAfter} is called.
   */
  private long checkedRevision = UNKNOWN;

  /** Whether the etcd user lacks the permission to watch the target. */
  private boolean watchDenied;

  /**
   * The mod revisions of the keys that the writer has written or checked since the last scan. Used
   * only if watching is denied.
   */
  private final Map<ByteString, Long> ownRevisions = new HashMap<>();

  /** Foreign keys that made a transaction fail, and that {@link #find} has not reported yet. */
  private final Map<ByteString, Boolean> conflicts = new HashMap<>();

  /** The number of keys in the last scan. */
  private long scannedKeys;

  private final Timer nextScan = Timer.start(Duration.ZERO);
  private boolean hasScanned;
  private ClusterWatch watch;

  /** The last revision that the watch has returned. */
  private long watchedRevision;

  /**
   * The foreign writes that the watch has returned, and that {@link #find} has not reported yet.
   */
  private Map<ByteString, Boolean> watchedWrites = new HashMap<>();

  ForeignWriteDetector(
      EtcdCaller target,
      EtcdConfig config,
      KeyPages pages,
      ByteString checkpointKey,
      KeyIntervals scope,
      Duration timeout) {
    this.target = target;
    this.config = config.withFastFailover();
    this.pages = pages;
    this.checkpointKey = checkpointKey;
    this.scope = scope;
    this.timeout = timeout;
  }

  /**
   * Resets the detector after another writer has moved the checkpoint. That writer has checked the
   * earlier revisions.
   */
  void reset() {
    startAfter(UNKNOWN);
    ownRevisions.clear();
  }

  /** Makes the next {@link #find} report the foreign writes after this revision. */
  void startAfter(long revision) {
    close();
    checkedRevision = revision;
  }

  /** Records that the writer itself has changed these keys in this revision. */
  void onCommitted(long revision, Collection<ByteString> keys) {
    if (revision == checkedRevision + 1) {
      checkedRevision = revision;
    }
    if (watchDenied) {
      keys.forEach(key -> ownRevisions.put(key, revision));
    }
    if (ownRevisions.size() > MAX_OWN_KEYS) {
      nextScan.reset(Duration.ZERO); // The scan clears the remembered keys.
    }
  }

  /**
   * Handles a transaction whose conditions on these keys have failed. If watching is denied, it
   * reads the keys to find out which ones are foreign. For a large transaction it relies on the
   * next scan instead.
   */
  void onRefused(Collection<ByteString> keys, long checkpointRevision) throws InterruptedException {
    nextScan.reset(Duration.ZERO);
    if (!watchDenied || keys.size() > MAX_KEYS_READ_SINGLY) {
      return;
    }
    for (ByteString key : keys) {
      long modRevision = target.get("reading a foreign key", key, 0).getModRevision();
      if (modRevision > checkedRevision
          && modRevision != checkpointRevision
          && modRevision != ownRevision(key)) {
        conflicts.put(key, false);
      }
      ownRevisions.put(key, modRevision);
    }
  }

  /**
   * Returns the revision up to which all foreign writes have been found, or -1 if detection has not
   * started.
   */
  long checkedRevision() {
    return checkedRevision;
  }

  /** Returns whether it has never relied on a scan, which can miss foreign writes. */
  boolean hasWatchedAll() {
    return !watchDenied && !hasScanned;
  }

  /**
   * Returns the mod revision of a key that the writer has written or checked since the last scan,
   * or 0.
   */
  long ownRevision(ByteString key) {
    return ownRevisions.getOrDefault(key, 0L);
  }

  /**
   * Returns the foreign writes after {@link #checkedRevision}. Detection must have been started
   * with {@link #startAfter}.
   *
   * @param checkpoint the writer's current checkpoint, with version 0 if there is none
   * @param targetRevision the target's current revision
   * @return the keys, each mapped to whether it was deleted
   */
  Map<ByteString, Boolean> find(KeyValue checkpoint, long targetRevision)
      throws InterruptedException {
    // The newest revision is often the writer's own. Skipping it saves a transfer over a slow link.
    long checkpointRevision = checkpoint.getModRevision();
    long last = targetRevision == checkpointRevision ? targetRevision - 1 : targetRevision;
    if (checkedRevision >= last) {
      checkedRevision = targetRevision;
      return Map.of();
    }
    Map<ByteString, Boolean> found =
        watchDenied
            ? scanIfDue(checkpointRevision, targetRevision)
            : watchOrScan(last, checkpointRevision, targetRevision);
    found.putAll(conflicts);
    conflicts.clear();
    found.keySet().removeIf(key -> !scope.contains(key));
    return found;
  }

  private Map<ByteString, Boolean> watchOrScan(
      long last, long checkpointRevision, long targetRevision) throws InterruptedException {
    if (targetRevision - checkedRevision
        > Math.max(MAX_WATCHED_REVISIONS, scannedKeys / KEYS_PER_REVISION)) {
      return scan(checkpointRevision, targetRevision);
    }
    try {
      Map<ByteString, Boolean> found = readHistory(last);
      checkedRevision = targetRevision;
      return found;
    } catch (HistoryUnavailableException e) {
      return scan(checkpointRevision, targetRevision);
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      watchDenied = true;
      return scanIfDue(checkpointRevision, targetRevision);
    }
  }

  /**
   * Reads the foreign writes up to at least the given revision. The watch stays open for the next
   * call, because etcd serves new watches of past revisions only ten times per second.
   */
  private Map<ByteString, Boolean> readHistory(long last) throws InterruptedException {
    if (watch == null || checkedRevision - watchedRevision > MAX_WATCH_LAG) {
      close();
      watch = new ClusterWatch(config, null);
      watchedRevision = checkedRevision;
    }
    Timer deadline = Timer.start(timeout);
    while (watchedRevision < last) {
      if (deadline.isExpired()) {
        throw new UnansweredException(
            "still waiting for the target's history after revision " + watchedRevision);
      }
      List<RevisionEvents> revisions =
          watch.next(LastRevision.stored(watchedRevision, null), deadline.remaining());
      if (revisions != null) {
        revisions.forEach(this::collect);
      }
    }
    Map<ByteString, Boolean> found = watchedWrites;
    watchedWrites = new HashMap<>();
    return found;
  }

  private void collect(RevisionEvents revision) {
    watchedRevision = revision.revision();
    List<Event> events = revision.events();
    if (events.stream().noneMatch(each -> each.getKv().getKey().equals(checkpointKey))) {
      events.forEach(each ->
          watchedWrites.put(each.getKv().getKey(), each.getType() == Event.EventType.DELETE));
    }
  }

  private Map<ByteString, Boolean> scanIfDue(long checkpointRevision, long targetRevision)
      throws InterruptedException {
    if (!nextScan.isExpired()) {
      return new HashMap<>();
    }
    Timer scanning = Timer.start(Duration.ZERO);
    Map<ByteString, Boolean> found = scan(checkpointRevision, targetRevision);
    nextScan.reset(
        Comparators.max(MIN_SCAN_PAUSE, scanning.elapsed().multipliedBy(SCAN_PAUSE_FACTOR)));
    return found;
  }

  /**
   * Finds the foreign keys that were put after the checked revision. A writer that can watch checks
   * before each transaction, so of its own writes only the last transaction can be that new. A scan
   * cannot find deletions.
   */
  private Map<ByteString, Boolean> scan(long checkpointRevision, long targetRevision)
      throws InterruptedException {
    Map<ByteString, Long> newer = newerKeys();
    newer.entrySet().removeIf(each -> each.getValue() == ownRevision(each.getKey()));
    newer.values().removeIf(revision -> revision == checkpointRevision);
    if (newer.values().stream().anyMatch(revision -> revision > targetRevision)
        && target.get("reading the checkpoint", checkpointKey, 0).getModRevision()
            != checkpointRevision) {
      newer
          .values()
          .removeIf(revision -> revision > targetRevision); // Another writer has taken over.
    }
    startAfter(targetRevision);
    ownRevisions.clear();
    return new HashMap<>(Maps.transformValues(newer, revision -> false));
  }

  /**
   * Reads each page at the current revision, because a fixed revision could be compacted during the
   * scan.
   */
  private Map<ByteString, Long> newerKeys() throws InterruptedException {
    Map<ByteString, Long> newer = new HashMap<>();
    Page.Reader reader = pages.at(0, scope, true);
    long keys = 0;
    Page page;
    do {
      page = reader.next();
      keys += page.items().size();
      page.items().stream()
          .filter(each -> each.revision() > checkedRevision)
          .forEach(each -> newer.put(each.suffix(), each.revision()));
    } while (!page.last());
    scannedKeys = keys;
    hasScanned = true;
    return newer;
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
      watch = null;
      watchedWrites.clear();
    }
  }
}
