package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.client.scan.ResumingComparison;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.readiness.SinkPosition;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.PromotionForecast;
import io.picsou.standby.failover.Site;
import io.picsou.standby.failover.Standbys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares both clusters key by key. It reads the source at the revision in the target's
 * checkpoint, so the result is exact even while the mirror runs. It also finds what other clients
 * have written to the target, leases that a promotion would not restore, and keys in which the
 * target's members differ.
 *
 * <p>The target may be written by a mirror, or by a sink with the default {@code
 * etcd.applied.prefix}. If a cluster compacts the revision that is being read, the comparison
 * continues with the current keys as long as they are unchanged, and then at a newer checkpoint.
 * Only {@link #revision} and {@link #left} may be called from other threads.
 */
public final class MirrorCheck implements AutoCloseable {
  /** How long to wait for a newer checkpoint if the current one cannot be compared. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final ByteString APPLIED_PREFIX =
      ByteString.copyFromUtf8(EtcdConfig.DEFAULT_APPLIED_PREFIX);

  private static final long CURRENT_REVISION = 0;
  private static final long PAUSE_MILLIS = 200;
  private static final long PROGRESS_INTERVAL_KEYS = 1_000;

  private final KeyRange range;
  private final KeyIntervals sourceKeys;
  private final KeyIntervals targetKeys;

  /** The checkpoint to compare at, or null for that of the target's only writer. */
  private final ByteString sinkCheckpoint;

  private final MirrorContext context;
  private final ClusterClient source;
  private final ClusterClient target;
  private final Site targetSite;
  private final MirrorMemberCheck members;
  private final KeyPages targetPages = new KeyPages(this::readFromAllMembers);
  private final KeyPages recordPages = new KeyPages(this::readFromAllMembers);

  /**
   * The keys ahead of the comparison in which, or in whose records, the target's members differ.
   */
  private final NavigableSet<ByteString> inconsistent = new TreeSet<>(KeyInterval.ORDER);

  /** The source revision that the target has reached. */
  private volatile long revision;

  private long targetRevision;
  private long keys;
  private int percent;
  private long unrecordedLeases;
  private List<String> notes = List.of();

  /** The keys of the sink whose checkpoint is compared, or null for a mirror. */
  private SinkKeys sinkKeys;

  private LeaseKeys leaseKeys;
  private long leasesRecordedAfter;
  private LeaseCheck leases;

  /**
   * Creates a comparison.
   *
   * @param stop is polled often. Once it returns true, {@link #run} fails soon.
   */
  public MirrorCheck(MirrorSettings settings, BooleanSupplier stop) {
    this(settings, KeyIntervals.ALL, null, stop);
  }

  /**
   * Creates a comparison for one log of the connectors.
   *
   * @param log the setting {@code rsm.id}
   * @param keys the keys that the log replicates
   * @param stop is polled often. Once it returns true, {@link #run} fails soon.
   */
  public static MirrorCheck ofLog(
      ClusterAccess source,
      ClusterAccess target,
      String log,
      KeyIntervals keys,
      BooleanSupplier stop) {
    ByteString checkpoint = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, log).checkpoint();
    return new MirrorCheck(
        new MirrorSettings(source, target, "", "", false), keys, checkpoint, stop);
  }

  private MirrorCheck(
      MirrorSettings settings, KeyIntervals keys, ByteString sinkCheckpoint, BooleanSupplier stop) {
    settings.check();
    this.range = settings.range();
    KeyIntervals replicated =
        keys.without(ReservedKeys.of(EtcdConfig.DEFAULT_APPLIED_PREFIX).prefixes());
    this.sourceKeys = replicated.within(KeyInterval.ofPrefix(range.prefix()));
    this.targetKeys = replicated.within(KeyInterval.ofPrefix(range.toPrefix()));
    this.sinkCheckpoint = sinkCheckpoint;
    this.context = new MirrorContext(stop, line -> {});
    this.source = new ClusterClient(settings.source(), context, range.prefix());
    this.target = new ClusterClient(settings.target(), context, range.toPrefix());
    this.targetSite = MirrorRoles.site(settings.target(), target, range.toPrefix());
    this.members = new MirrorMemberCheck(settings.target().config(), context);
  }

  /** Returns why a promotion of a mirror's target would be refused. */
  public List<String> promotionObjections() throws InterruptedException {
    return PromotionForecast.of(targetSite, /* scans= */ true);
  }

  /**
   * Compares all keys.
   *
   * @param differences receives each key that differs, in key order
   * @throws RsmException if an exact comparison is impossible at present
   * @throws CancellationException if it was stopped
   */
  public void run(Consumer<Difference> differences) throws InterruptedException {
    awaitRevisions();
    ResumingComparison comparison =
        new ResumingComparison(
            (at, from) -> source.pages(sourceKeys, at, from, range::containsSuffix),
            this::openTarget,
            KeyCount.of(source, sourceKeys, CURRENT_REVISION),
            (activity, done, total) -> percent = (int) (100 * done / Math.max(done + 1, total)));
    Timer deadline = Timer.start(TIMEOUT);
    while (true) {
      long before = keys;
      if (compare(comparison, revision, differences)
          || compare(comparison, CURRENT_REVISION, differences)) {
        reportInconsistent(inconsistent, differences);
        notes = collectNotes();
        return;
      }
      if (keys > before) {
        deadline.reset();
      }
      pause(
          deadline,
          "revision %s of the source or revision %s of the target was compacted, and no %s is running"
              .formatted(revision(), targetRevision, sinkCheckpoint == null ? "mirror" : "link"));
      awaitRevisions();
    }
  }

  /** How many keys were compared. */
  public long keys() {
    return keys;
  }

  /** About which percentage of the keys was compared. */
  public int percent() {
    return percent;
  }

  /** Returns sentences about what {@link #run} could not check, and about members that differ. */
  public List<String> notes() {
    return notes;
  }

  private List<String> collectNotes() throws InterruptedException {
    List<String> all = new ArrayList<>(members.notes());
    if (unrecordedLeases > 0) {
      all.add(
          "Not checked: the leases of %s keys. They are not replicated, or not yet, or this user may not read their records."
              .formatted(unrecordedLeases));
    }
    return List.copyOf(all);
  }

  /** The revision of the source that was compared last. */
  public long revision() {
    return revision;
  }

  /** Describes how many keys and how much time remain. Returns null if that is unknown. */
  public String left() {
    return context.remainingText();
  }

  private void awaitRevisions() throws InterruptedException {
    Timer deadline = Timer.start(TIMEOUT);
    for (String why = readRevisions(); why != null; why = readRevisions()) {
      pause(deadline, why);
    }
    leaseKeys =
        LeaseKeys.of(
            sinkKeys == null ? range.stateKeys().checkpoint() : sinkKeys.checkpoint(),
            EtcdConfig.DEFAULT_APPLIED_PREFIX);
    leasesRecordedAfter =
        sinkKeys == null
            ? LeaseCheck.recordedAfter(target, leaseKeys)
            : LeaseCheck.recordedAfter(target, leaseKeys, source, sinkKeys, revision);
  }

  /**
   * Reads the pair of revisions at which both clusters should be equal. Returns null on success, or
   * else why there is no such pair at present.
   */
  private String readRevisions() throws InterruptedException {
    RangeRequest key =
        RangeRequest.newBuilder()
            .setKey(sinkCheckpoint == null ? range.stateKeys().checkpoint() : sinkCheckpoint)
            .build();
    RangeResponse response = target.range("reading the checkpoint", key);
    targetRevision = response.getHeader().getRevision();
    if (sinkCheckpoint != null) {
      String problem = readSinkRevision(response.getKvsList());
      // A source that has gone back in time is compared as it is, which names the keys that it has
      // lost.
      revision =
          Math.min(
              revision,
              source.range("reading the current revision", key).getHeader().getRevision());
      return problem;
    }
    KeyValue stored = Requests.firstKey(response);
    MirrorCheckpoint checkpoint = MirrorWriter.parse(stored, range);
    List<KeyValue> sinks =
        Standbys.sinkCheckpoints(target, EtcdConfig.DEFAULT_APPLIED_PREFIX, targetRevision);
    if (checkpoint == null || hasTakenOver(sinks, stored)) {
      return readSinkRevision(sinks);
    }
    if (!checkpoint.complete()) {
      throw RsmException.fatal(
          "the mirror is still copying: wait for it, or run it with --until-synced");
    }
    sinkKeys = null;
    revision = checkpoint.revision().revision();
    return checkpoint.partial()
        ? "the target has only a part of a large transaction, and no mirror is running"
        : null;
  }

  private String readSinkRevision(List<KeyValue> sinks) throws InterruptedException {
    revision = appliedBySink(sinks);
    return revision > 0
        ? null
        : "the sink is still applying a snapshot or a large entry, or no readable key has its source revision";
  }

  /**
   * Older Picsou versions do not fence a mirror's checkpoint when a sink takes over, so it can be
   * outdated.
   */
  private static boolean hasTakenOver(List<KeyValue> sinks, KeyValue mirror) {
    return mirror.getKey().equals(ReservedKeys.MIRRORS)
        && sinks.stream().anyMatch(each -> each.getCreateRevision() > mirror.getModRevision());
  }

  /**
   * The source revision that a sink has replicated; 0 if it is unknown, or the copy is incomplete.
   */
  private long appliedBySink(List<KeyValue> checkpoints) throws InterruptedException {
    if (checkpoints.size() != 1) {
      throw RsmException.fatal(
          checkpoints.isEmpty()
              ? "there is no mirror in these keys of the target, and no sink writes to it: it is not a standby"
              : "several sinks write to the target, but only a single log can be compared");
    }
    ByteString log = checkpoints.get(0).getKey().substring(APPLIED_PREFIX.size());
    sinkKeys = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, log.toStringUtf8());
    try {
      SinkPosition position =
          SinkPosition.read(
              target,
              targetRevision,
              sinkKeys,
              checkpoints.get(0),
              SinkPosition.Source.read(source, sinkKeys));
      return position.isIncomplete() ? 0 : position.revision();
    } catch (IllegalArgumentException e) {
      throw RsmException.fatal(
          "cannot read the checkpoint %s: %s"
              .formatted(KeyText.of(sinkKeys.checkpoint()), e.getMessage()));
    }
  }

  /** Continues after the last key that was compared, and returns whether it has reached the end. */
  private boolean compare(
      ResumingComparison comparison, long sourceRevision, Consumer<Difference> differences)
      throws InterruptedException {
    ResumingComparison.Visitor visitor =
        key -> {
          context.checkStopped();
          if (sourceRevision == CURRENT_REVISION
              && (key.sourceItem() == null || key.sourceItem().revision() > revision)) {
            return false; // The key may have changed since the checkpoint.
          }
          Difference.Kind kind = kind(key);
          ByteString name = range.targetKey(key.suffix());
          reportInconsistent(inconsistent.headSet(name), differences);
          kind = inconsistent.remove(name) ? Difference.Kind.INCONSISTENT : kind;
          if (kind != null) {
            differences.accept(new Difference(KeyText.of(name), kind));
          }
          keys++;
          if (keys % PROGRESS_INTERVAL_KEYS == 0) {
            context.recordCompared(PROGRESS_INTERVAL_KEYS, source.keysLeft());
          }
          return true;
        };
    return comparison.run(sourceRevision, targetRevision, visitor)
        == ResumingComparison.End.FINISHED;
  }

  /** Opens readers for the target's keys and for their lease records, and returns the former. */
  private Page.Reader openTarget(long at, ByteString fromSuffix) {
    ByteString records = leaseKeys.record(range.toPrefix());
    leases =
        new LeaseCheck(
            open(recordPages, KeyIntervals.ofPrefixes(List.of(records)), records, at, fromSuffix),
            leasesRecordedAfter);
    return open(targetPages, targetKeys, range.toPrefix(), at, fromSuffix);
  }

  private Page.Reader open(
      KeyPages pages, KeyIntervals all, ByteString prefix, long at, ByteString fromSuffix) {
    KeyIntervals remaining =
        all.within(new KeyInterval(prefix.concat(fromSuffix), ByteString.EMPTY));
    return pages.at(at, remaining, /* keysOnly= */ false, prefix.size(), range::containsSuffix);
  }

  private RangeResponse readFromAllMembers(Supplier<RangeRequest> next)
      throws InterruptedException {
    AtomicReference<RangeRequest> sent = new AtomicReference<>();
    RangeResponse page =
        target.page(() -> {
          sent.set(next.get());
          return sent.get();
        });
    ByteString records = leaseKeys.records();
    for (ByteString key : members.compare(sent.get(), page)) {
      inconsistent.add(key.startsWith(records) ? key.substring(records.size()) : key);
    }
    return page;
  }

  /**
   * Reports and removes keys that the comparison has not seen, because only other members have
   * them.
   */
  private void reportInconsistent(Set<ByteString> names, Consumer<Difference> differences) {
    names.forEach(
        name -> differences.accept(new Difference(KeyText.of(name), Difference.Kind.INCONSISTENT)));
    keys += names.size();
    names.clear();
  }

  /** Returns null if the key does not differ. */
  private Difference.Kind kind(MergeCursor key) throws InterruptedException {
    if (key.targetValue() == null) {
      return Difference.Kind.MISSING;
    }
    if (!key.same()) {
      return key.sourceValue() == null ? Difference.Kind.EXTRA : Difference.Kind.OTHER_VALUE;
    }
    LeaseCheck.Verdict lease = leases.check(key.sourceItem(), key.targetItem());
    unrecordedLeases += lease == LeaseCheck.Verdict.UNRECORDED ? 1 : 0;
    return lease == LeaseCheck.Verdict.DIFFERENT ? Difference.Kind.OTHER_LEASE : null;
  }

  private void pause(Timer deadline, String reason) throws InterruptedException {
    context.checkStopped();
    if (deadline.isExpired()) {
      throw RsmException.fatal("cannot compare: " + reason);
    }
    Thread.sleep(PAUSE_MILLIS);
  }

  @Override
  public void close() {
    source.close();
    target.close();
    members.close();
  }
}
