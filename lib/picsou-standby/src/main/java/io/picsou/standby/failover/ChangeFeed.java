package io.picsou.standby.failover;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.Timer;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects the last change of each replicated key of a site, with a digest in place of the value. A
 * thread keeps its watch up to date, so that no compaction overtakes it. It fails unless that watch
 * delivers every revision of one history. Thread-safe.
 */
final class ChangeFeed implements AutoCloseable {
  /** A changed key takes about 350 bytes. */
  static final long MAX_KEYS = Runtime.getRuntime().maxMemory() / 16 / 350;

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration STALL = Duration.ofSeconds(10);

  /** The state of a key. The item is null if the key is absent. */
  record Change(Page.Item item) {
    static final Change ABSENT = new Change(null);

    static Change of(ByteString suffix, KeyValue key) {
      return new Change(
          key.getVersion() == 0
              ? null
              : new Page.Item(
                  suffix,
                  digest(key.getValue()),
                  key.getModRevision(),
                  key.getLease(),
                  key.getCreateRevision()));
    }

    static Change of(Page.Item key) {
      return key == null
          ? ABSENT
          : new Change(
              new Page.Item(
                  key.suffix(), digest(key.value()), key.revision(), key.lease(), key.created()));
    }
  }

  private final KeyIntervals keys;
  private final ByteString rewriteKey;
  private final int rootBytes;
  private final Predicate<ByteString> filter;
  private final RevisionWatch watch;
  private Map<ByteString, Change> changes = new HashMap<>();
  private long revision;
  private boolean hasEnded;
  private boolean hasOverflowed;

  private ChangeFeed(Site site, Predicate<ByteString> filter, long revision) {
    this.keys = site.replicatedKeys();
    this.rootBytes = site.root().size();
    this.rewriteKey = site.keys().rewrite();
    this.filter = filter;
    this.revision = revision;
    this.watch = new ClusterWatch(site.config().withFastFailover(), null);
  }

  /**
   * Begins after a revision.
   *
   * @param filter selects keys by what follows the site's root
   */
  static ChangeFeed open(Site site, Predicate<ByteString> filter, long start) {
    ChangeFeed feed = new ChangeFeed(site, filter, start);
    Thread thread = new Thread(() -> feed.follow(start), "picsou-changes");
    thread.setDaemon(true);
    thread.start();
    return feed;
  }

  static ByteString digest(ByteString value) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(value.asReadOnlyByteBuffer()).asBytes());
  }

  private void follow(long start) {
    LastRevision last = LastRevision.stored(start, null);
    try {
      while (!hasEnded()) {
        List<RevisionEvents> revisions = watch.next(last, POLL);
        if (revisions != null) {
          revisions.forEach(this::add);
          last = LastRevision.of(Iterables.getLast(revisions));
        } else if (last.revision() == start && watch.joinedAt() != null) {
          last = watch.joinedAt(); // Its digest reveals a restore.
        }
      }
    } catch (RsmException | InterruptedException e) {
      // The reader compares all keys instead, and reports any cause that concerns that too.
    } finally {
      close();
    }
  }

  private synchronized void add(RevisionEvents next) {
    // Old keys that are written again keep their values and leases.
    boolean isRewrite =
        next.events().stream()
            .anyMatch(
                each -> each.getKv().getVersion() > 0 && each.getKv().getKey().equals(rewriteKey));
    for (Event event : next.events()) {
      ByteString key = event.getKv().getKey();
      if (!isRewrite && keys.contains(key) && filter.test(key.substring(rootBytes))) {
        ByteString suffix = key.substring(rootBytes);
        changes.put(suffix, Change.of(suffix, event.getKv()));
      }
    }
    revision = next.revision();
    hasOverflowed |= changes.size() > MAX_KEYS;
    hasEnded |= hasOverflowed;
    notifyAll();
  }

  private synchronized boolean hasEnded() {
    return hasEnded;
  }

  synchronized boolean hasOverflowed() {
    return hasOverflowed;
  }

  /** Returns the last revision that has arrived. */
  synchronized long revision() {
    return revision;
  }

  /**
   * Returns the changes since the last call, at least up to a revision, or null if the feed has
   * failed.
   */
  synchronized Map<ByteString, Change> take(long upTo) throws InterruptedException {
    Timer deadline = Timer.start(STALL);
    while (!hasEnded && revision < upTo && !deadline.isExpired()) {
      long before = revision;
      wait(POLL.toMillis());
      deadline = revision > before ? Timer.start(STALL) : deadline;
    }
    hasEnded |= revision < upTo;
    Map<ByteString, Change> taken = changes;
    changes = new HashMap<>();
    return hasEnded ? null : taken;
  }

  @Override
  public void close() {
    synchronized (this) {
      hasEnded = true;
    }
    watch.close();
  }
}
