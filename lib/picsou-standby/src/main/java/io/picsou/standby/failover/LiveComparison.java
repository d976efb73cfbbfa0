package io.picsou.standby.failover;

import static io.picsou.etcd.client.scan.ResumingComparison.CURRENT_REVISION;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.client.scan.ResumingComparison;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.standby.failover.ChangeFeed.Change;
import io.picsou.standby.failover.CopyVerifier.Status;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the current keys of two sites again and again, for a planned switch. It needs no
 * history.
 *
 * <p>{@link #prepare} opens a {@link ChangeFeed} for each site, and then compares all keys once. A
 * key that was equal stays so until a feed reports it, so later comparisons look only at the other
 * keys. Without the feeds, each comparison reads all keys. Not thread-safe.
 *
 * <p>There are no feeds if the user may not read all keys, if the changes exceed the heap, or if
 * the keys are too few to need them. The same holds once a watch is lost for good, as after a
 * restore, and for a switch that is repeated after the fence.
 */
final class LiveComparison implements AutoCloseable {
  /** Reading fewer bytes than this does not keep clients waiting. */
  private static final long MIN_BYTES = 1 << 20;

  /** What a key costs in addition to its value. */
  private static final int KEY_BYTES = 200;

  private static final int ATTEMPTS = 3;

  /**
   * The result of one comparison.
   *
   * @param writes a number that changes when a client has written to the source. Deletions of
   *     leased keys do not count, because leases keep expiring after the clients have stopped
   * @param differences examples of keys that differ
   */
  record Result(Status status, long sourceRevision, long writes, List<String> differences) {
    /** Returns whether the target has every write, although leases may have expired since. */
    boolean hasAllWrites() {
      return status != Status.LAGGING;
    }
  }

  /** A key that may differ. A side is null until it has changed or was read. */
  private static final class Unsettled {
    private Change original;
    private Change copy;
  }

  private final Site source;
  private final Site target;
  private final RoleStore targetStore;
  private final KeyComparison keys;
  private final ProgressListener progress;
  private final Map<ByteString, Unsettled> unsettled = new TreeMap<>(KeyInterval.ORDER);

  /** The hashes of the source's leased keys. The event of a deletion does not name the lease. */
  private final Set<Long> leased = new HashSet<>();

  /** Both are null unless they have all changes since a comparison of all keys began. */
  private ChangeFeed sourceFeed;

  private ChangeFeed targetFeed;
  private long scannedBytes;
  private long keysWithoutLease;
  private long lastPut;
  private long writes;
  private Result last;
  private long lastTargetRevision;

  LiveComparison(Site source, Site target, ProgressListener progress) {
    this.source = source;
    this.target = target;
    this.targetStore = new RoleStore(target);
    this.keys = new KeyComparison(source, target);
    this.progress = progress;
  }

  /**
   * Reads both sites, so that {@link #compare} needs only their changes.
   *
   * @return false if that will have to read many keys, because a user may not watch all keys, the
   *     watches keep failing, or too many keys differ
   */
  boolean prepare() throws InterruptedException {
    boolean mayWatch =
        ClusterWatch.isAllowed(source.etcd()) && ClusterWatch.isAllowed(target.etcd());
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      close();
      if (mayWatch) {
        sourceFeed =
            ChangeFeed.open(source, keys::isReplicated, RoleStore.header(source).getRevision());
        targetFeed =
            ChangeFeed.open(target, keys::isReplicated, RoleStore.header(target).getRevision());
      }
      boolean isComplete = findUnsettled(mayWatch ? Long.MAX_VALUE : MIN_BYTES);
      if (!isComplete
          || scannedBytes < MIN_BYTES
          || sourceFeed.hasOverflowed()
          || targetFeed.hasOverflowed()) {
        close();
        return scannedBytes < MIN_BYTES;
      }
      if (compareChanges(newJudge())) {
        return true;
      }
    }
    close();
    return false;
  }

  private KeyJudge newJudge() throws InterruptedException {
    return new KeyJudge(target, targetStore.read(source).state(), CURRENT_REVISION);
  }

  /** Returns false if it has given up before the last key. */
  private boolean findUnsettled(long maxBytes) throws InterruptedException {
    KeyJudge judge = newJudge();
    scannedBytes = 0;
    return keys.resuming(progress)
            .runAtCurrent(key -> {
              Page.Item original = key.sourceItem();
              scannedBytes += KEY_BYTES + (original == null ? 0 : original.value().size());
              if (original != null && original.leased()) {
                leased.add(hash(key.suffix()));
              }
              if (!judge.isPlainlyEqual(key)) {
                Unsettled found = unsettle(key.suffix());
                found.original = Change.of(original);
                found.copy = Change.of(key.targetItem());
              }
              return scannedBytes < maxBytes && unsettled.size() <= ChangeFeed.MAX_KEYS;
            })
        == ResumingComparison.End.FINISHED;
  }

  private Unsettled unsettle(ByteString suffix) {
    return unsettled.computeIfAbsent(suffix, unused -> new Unsettled());
  }

  private static long hash(ByteString suffix) {
    return Hashing.murmur3_128().hashBytes(suffix.asReadOnlyByteBuffer()).asLong();
  }

  /** Compares the current keys, also if the target is incomplete or fenced. */
  Result compare() throws InterruptedException {
    long sourceRevision = RoleStore.header(source).getRevision();
    long targetRevision = RoleStore.header(target).getRevision();
    if (last == null
        || last.sourceRevision() != sourceRevision
        || lastTargetRevision != targetRevision) {
      KeyJudge judge = newJudge();
      if (sourceFeed == null || !compareChanges(judge)) {
        close();
        compareAll(judge);
      }
      last = new Result(judge.status(), sourceRevision, writes, judge.examples());
      lastTargetRevision = targetRevision;
    }
    return last;
  }

  /** A put raises the highest mod revision, and a deletion lowers the number of keys. */
  private void compareAll(KeyJudge judge) throws InterruptedException {
    long keysBefore = keysWithoutLease;
    long putBefore = lastPut;
    keysWithoutLease = 0;
    lastPut = 0;
    keys.resuming(progress)
        .runAtCurrent(key -> {
          if (key.sourceItem() != null) {
            lastPut = Math.max(lastPut, key.sourceItem().revision());
            keysWithoutLease += key.sourceItem().leased() ? 0 : 1;
          }
          return judge.accepts(key) || !judge.hasSeenEnough();
        });
    writes += keysWithoutLease != keysBefore || lastPut > putBefore ? 1 : 0;
  }

  /** Returns false, and has judged no key, if a feed has failed. */
  private boolean compareChanges(KeyJudge judge) throws InterruptedException {
    Map<ByteString, Change> originals = take(source, sourceFeed);
    Map<ByteString, Change> copies = take(target, targetFeed);
    if (originals == null || copies == null || unsettled.size() > ChangeFeed.MAX_KEYS) {
      return false;
    }
    originals.forEach(this::onSourceChange);
    copies.forEach((suffix, change) -> unsettle(suffix).copy = change);
    Iterator<Map.Entry<ByteString, Unsettled>> entries = unsettled.entrySet().iterator();
    while (entries.hasNext() && !judge.hasSeenEnough()) {
      Map.Entry<ByteString, Unsettled> entry = entries.next();
      ByteString suffix = entry.getKey();
      Unsettled key = entry.getValue();
      key.original = key.original == null ? read(source, suffix) : key.original;
      key.copy = key.copy == null ? read(target, suffix) : key.copy;
      if (judge.accepts(suffix, key.original.item(), key.copy.item(), ChangeFeed::digest)) {
        entries.remove();
      }
    }
    return true;
  }

  private void onSourceChange(ByteString suffix, Change change) {
    unsettle(suffix).original = change;
    boolean hasExpired = leased.remove(hash(suffix)) && change.item() == null;
    writes += hasExpired ? 0 : 1;
    if (change.item() != null && change.item().leased()) {
      leased.add(hash(suffix));
    }
  }

  private static Map<ByteString, Change> take(Site site, ChangeFeed feed)
      throws InterruptedException {
    long arrived = feed.revision();
    long current = RoleStore.header(site).getRevision();
    // A cluster whose revision has gone back was restored, which its watch may not have noticed
    // yet.
    return current < arrived ? null : feed.take(current);
  }

  private static Change read(Site site, ByteString suffix) throws InterruptedException {
    return Change.of(
        suffix, site.etcd().get("reading a key", site.root().concat(suffix), CURRENT_REVISION));
  }

  /** Ends the watches. Later comparisons read all keys. */
  @Override
  public void close() {
    Stream.of(sourceFeed, targetFeed).filter(Objects::nonNull).forEach(ChangeFeed::close);
    sourceFeed = null;
    targetFeed = null;
    unsettled.clear();
    leased.clear();
  }
}
