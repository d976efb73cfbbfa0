package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.RevisionWatch;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.watch.ClusterWatch;
import io.picsou.rsm.etcd.internal.watch.WatchStream;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.Page;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Reads the keys of a range with a digest in place of each value, and keeps them in memory. To read
 * a later revision, it then needs only the changes from etcd.
 *
 * <p>The result is always that of a scan. The index uses a watch only if that delivers every
 * revision, and begins with the events that were last seen. It scans again after a compaction or a
 * restore, if the user may not watch all keys, or if the heap is too small. Not thread-safe.
 */
public final class KeyIndex {
  /** Scanning fewer bytes takes less time than opening a watch. */
  private static final long MIN_SCAN_BYTES = 1 << 20;

  /** The heap that a key needs in addition to its name and its digest. */
  private static final int ENTRY_BYTES = 176;

  /** A planned switch has three indexes. */
  private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 5;

  /** Replaying a revision takes about as long as scanning this many keys. */
  private static final int KEYS_PER_REVISION = 10;

  private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(10);

  /** The keys at a revision. */
  private record State(NavigableMap<ByteString, Page.Item> items, LastRevision last) {}

  private final EtcdConfig config;
  private final KeyIntervals keys;
  private final int prefixBytes;
  private final Predicate<ByteString> filter;
  private final BinaryOperator<ByteString> digest;

  /** The reference is soft, because a command can promote any number of ranges. */
  private SoftReference<State> state = new SoftReference<>(null);

  private boolean isEnabled = true;

  /**
   * Creates an empty index without contacting etcd.
   *
   * @param prefixBytes the length of the prefix to strip from all keys
   * @param filter selects keys by what follows the prefix
   * @param digest returns the digest for a key and its value
   */
  public KeyIndex(
      EtcdConfig config,
      KeyIntervals keys,
      int prefixBytes,
      Predicate<ByteString> filter,
      BinaryOperator<ByteString> digest) {
    this.config = config;
    this.keys = keys;
    this.prefixBytes = prefixBytes;
    this.filter = filter;
    this.digest = digest;
  }

  /**
   * Opens a reader, whose methods throw {@link HistoryUnavailableException} if the revision is
   * compacted. With revision 0, it scans each page at the then current revision.
   */
  public Page.Reader at(EtcdCaller etcd, long revision) throws InterruptedException {
    State known = state.get();
    state.clear();
    State advanced = known == null ? null : advance(known, revision);
    if (advanced == null) {
      return new Scan(etcd, revision);
    }
    state = new SoftReference<>(advanced);
    Page all = new Page(List.copyOf(advanced.items().values()), /* last= */ true);
    return () -> all;
  }

  /** Reads a revision ahead of time. Returns false if later reads cannot gain from that. */
  public boolean load(EtcdCaller etcd, long revision) throws InterruptedException {
    try {
      Page.Reader reader = at(etcd, revision);
      while (isEnabled && !reader.next().last()) {
        // The reader fills the index.
      }
    } catch (HistoryUnavailableException e) {
      // The next read scans a later revision.
    }
    return isEnabled;
  }

  /** Makes all later reads scan the keys. */
  void disable() {
    isEnabled = false;
    state.clear();
  }

  /** Applies the changes up to a revision. Returns null if it takes a scan instead. */
  private State advance(State known, long revision) throws InterruptedException {
    LastRevision last = known.last();
    long limit =
        Math.min(
            ClusterWatch.MAX_LAG_REVISIONS,
            WatchStream.BATCH_REVISIONS + known.items().size() / KEYS_PER_REVISION);
    if (revision == last.revision()) {
      return known;
    }
    if (revision < last.revision() || revision - last.revision() > limit) {
      return null;
    }
    try (RevisionWatch watch = watch()) {
      while (last.revision() < revision) {
        List<RevisionEvents> revisions = watch.next(last, WATCH_TIMEOUT);
        if (revisions == null) {
          return null;
        }
        for (RevisionEvents each : revisions) {
          if (each.revision() <= revision) {
            each.events().forEach(event -> apply(event, known.items()));
            last = LastRevision.of(each);
          }
        }
      }
      return new State(known.items(), last);
    } catch (RsmException e) {
      return null; // If the cause concerns the scan too, the scan reports it.
    }
  }

  private void apply(Event event, Map<ByteString, Page.Item> items) {
    KeyValue key = event.getKv();
    if (!keys.contains(key.getKey())) {
      return;
    }
    ByteString suffix = key.getKey().substring(prefixBytes);
    if (event.getType() == Event.EventType.DELETE) {
      items.remove(suffix);
    } else if (filter.test(suffix)) {
      items.put(
          suffix,
          new Page.Item(
              suffix,
              digest.apply(suffix, key.getValue()),
              key.getModRevision(),
              key.getLease(),
              key.getCreateRevision()));
    }
  }

  /** Returns a revision with the digest of its events, or null if etcd does not send them. */
  private LastRevision identify(long revision) throws InterruptedException {
    long deadline = System.nanoTime() + WATCH_TIMEOUT.toNanos();
    try (RevisionWatch watch = watch()) {
      boolean hasPassed = false;
      while (!hasPassed && watch.joinedAt() == null && System.nanoTime() - deadline < 0) {
        hasPassed = watch.next(LastRevision.stored(revision, null), POLL) != null;
      }
      return watch.joinedAt();
    } catch (RsmException e) {
      return null;
    }
  }

  private RevisionWatch watch() {
    return new ClusterWatch(config.withFastFailover(), null);
  }

  /** etcd checks the permission first, and then rejects the future revision. */
  private static boolean mayReadAllKeys(EtcdCaller etcd) throws InterruptedException {
    RangeRequest probe =
        KeyInterval.ofPrefix(ByteString.EMPTY).request().setRevision(Long.MAX_VALUE).build();
    try {
      return Requests.ifAllowed(() -> etcd.range("checking the permissions", probe)) != null;
    } catch (HistoryUnavailableException e) {
      return true;
    }
  }

  /** Reads the keys from etcd. They become the state of the index with the last page. */
  private final class Scan implements Page.Reader {
    private final EtcdCaller etcd;
    private final long revision;
    private final Page.Reader pages;
    private final NavigableMap<ByteString, Page.Item> items = new TreeMap<>(KeyInterval.ORDER);
    private long heapBytes;
    private long valueBytes;

    Scan(EtcdCaller etcd, long revision) {
      this.etcd = etcd;
      this.revision = revision;
      this.pages =
          new KeyPages(next -> etcd.range("reading keys", next.get()))
              .at(revision, keys, /* keysOnly= */ false, prefixBytes, filter);
    }

    @Override
    public Page next() throws InterruptedException {
      Page page = pages.next();
      List<Page.Item> digested = new ArrayList<>(page.items().size());
      for (Page.Item each : page.items()) {
        ByteString value = digest.apply(each.suffix(), each.value());
        digested.add(
            new Page.Item(each.suffix(), value, each.revision(), each.lease(), each.created()));
        heapBytes += ENTRY_BYTES + prefixBytes + each.suffix().size() + value.size();
        valueBytes += each.value().size();
      }
      isEnabled &= heapBytes <= MAX_HEAP_BYTES;
      if (isEnabled && revision > 0) {
        digested.forEach(each -> items.put(each.suffix(), each));
        if (page.last() && heapBytes + valueBytes >= MIN_SCAN_BYTES) {
          keep();
        }
      }
      return new Page(digested, page.last());
    }

    private void keep() throws InterruptedException {
      isEnabled = mayReadAllKeys(etcd);
      LastRevision last = isEnabled ? identify(revision) : null;
      state = new SoftReference<>(last == null ? null : new State(items, last));
    }
  }
}
