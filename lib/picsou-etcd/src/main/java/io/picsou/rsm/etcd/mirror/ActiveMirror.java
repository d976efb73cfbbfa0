package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.ClusterWatch;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.IdlePace;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RangeWatch;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.RevisionWatch;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.readiness.RevisionGap;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.mirror.MirrorProgress.Phase;
import java.time.Duration;
import java.util.Collections;

/**
 * The replication loop of the active mirror instance.
 *
 * <p>It applies the source's revisions in order. While the initial copy is incomplete, it
 * alternates between applying revisions and copying the next keys as of the last applied revision.
 * The invariant is that all keys below {@link MirrorCheckpoint#copied} equal the source at {@link
 * MirrorCheckpoint#revision}. Changes to higher keys are skipped, because the copy picks them up
 * later. Not thread-safe.
 */
final class ActiveMirror implements AutoCloseable {
  /** The time slice for copying while revisions are waiting, and for applying revisions. */
  private static final long SLICE_NANOS = Duration.ofMillis(250).toNanos();

  private static final Duration POLL = Duration.ofMillis(100);

  /** How often an idle mirror checks the target for foreign writes and takeovers. */
  private static final long TARGET_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  /** From this lag on, the target records the source's revision, which a promotion must exceed. */
  private static final long RECORDED_LAG = 1_000;

  private static final String LIMITED_USER_MESSAGE =
      "source: its user may read these keys only; comparing all of them";

  /** The source has lost revisions that the target has. The message says how that was detected. */
  static final class SourceRestoredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SourceRestoredException(String reason) {
      super(reason);
    }
  }

  private final MirrorSettings settings;
  private final KeyRange range;
  private final MirrorContext context;
  private final ClusterClient source;
  private final MirrorWriter target;
  private final LeaderLease leaderLease;
  private final RangeSynchronizer synchronizer;
  private final MirrorReadiness readiness;
  private final IdlePace idlePace = new IdlePace(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /**
   * The state that the target has reached. The stored checkpoint can be older if no mirrored key
   * has changed since it was written.
   */
  private MirrorCheckpoint checkpoint;

  /** Whether the stored checkpoint is older than the one in memory. */
  private boolean checkpointDirty;

  /**
   * Whether the source has changed only reserved keys, such as checkpoints, since the checkpoint
   * was stored.
   */
  private boolean onlyReservedKeysChanged;

  /**
   * Whether the source is known to be the checkpoint's cluster, by a shared address or by its
   * history.
   */
  private boolean sourceVerified = true;

  private boolean comparedAllKeys;
  private boolean recordsLeases;

  private long lastTargetCheckNanos = System.nanoTime();

  /**
   * Creates the loop.
   *
   * @param target must have read a checkpoint that the planner has accepted
   */
  ActiveMirror(
      MirrorSettings settings,
      MirrorContext context,
      ClusterClient source,
      MirrorWriter target,
      LeaderLease leaderLease) {
    this.settings = settings;
    this.range = settings.range();
    this.context = context;
    this.source = source;
    this.target = target;
    this.leaderLease = leaderLease;
    this.synchronizer = new RangeSynchronizer(settings, context, target);
    this.readiness = new MirrorReadiness(settings, context);
  }

  /**
   * Replicates until the mirror is stopped, or until the target has reached this source revision.
   */
  void run(long goal) throws InterruptedException {
    chooseStart();
    while (true) {
      try {
        if (!beginLeaseRecords()) {
          write(new ChangeSet());
        }
        follow(goal);
        return;
      } catch (LostPlaceException e) {
        if (!sourceVerified) {
          throw otherSource(e.reason());
        }
        TopologyChecks.checkOneCluster(settings.source());
        if (e.isHistoryRewritten() || isSourceReplaced()) {
          throw new SourceRestoredException(e.reason());
        }
        context.log("source: " + e.reason() + "; comparing all keys");
      } catch (RsmException e) {
        if (source.isLimited() || !Requests.isDenied(e) || !source.checkLimited()) {
          throw e;
        }
        context.log(LIMITED_USER_MESSAGE);
      }
      checkpoint = emptyCheckpoint();
    }
  }

  /** Returns whether the source has another cluster ID than the checkpoint, or a lower revision. */
  private boolean isSourceReplaced() throws InterruptedException {
    ResponseHeader header = source.header();
    return !Long.toHexString(header.getClusterId()).equals(checkpoint.cluster())
        || header.getRevision() < checkpoint.revision().revision();
  }

  /**
   * Upgrades a target that was written by a release without lease records, which is recognized by
   * its missing source revision. If the source has leases, all keys are compared again to create
   * the records. Returns whether the checkpoint was written.
   */
  private boolean beginLeaseRecords() throws InterruptedException {
    if (!sourceVerified || recordsLeases) {
      return false;
    }
    boolean copiesAll = ByteString.EMPTY.equals(checkpoint.copied());
    if (!copiesAll && target.sourceRevision() > 0) {
      recordsLeases = true;
      return false;
    }
    if (!copiesAll && synchronizer.sourceHasLeases()) {
      context.log("the target has no lease records yet; comparing all keys");
      checkpoint = checkpoint.copiedBelow(ByteString.EMPTY);
    }
    ChangeSet changes = new ChangeSet();
    changes.setSourceRevision(checkpoint.revision().revision());
    write(changes);
    recordsLeases = true;
    return true;
  }

  /** Decides whether to read the source's history from the checkpoint, or to compare all keys. */
  private void chooseStart() throws InterruptedException {
    MirrorCheckpoint stored = target.checkpoint();
    checkpoint = emptyCheckpoint();
    if (source.isLimited()) {
      context.log(LIMITED_USER_MESSAGE);
      return;
    }
    sourceVerified = !Collections.disjoint(stored.from(), settings.source().addresses());
    long lag = checkpoint.revision().revision() - stored.revision().revision();
    if (sourceVerified && lag > ClusterWatch.LONG_WAY) {
      context.log("source: the target is " + lag + " revisions behind; comparing all keys instead");
      return;
    }
    checkpoint = stored.heldBy(leaderLease.id());
  }

  /** Returns whether this instance has started a comparison from the first key. */
  boolean hasComparedAllKeys() {
    return comparedAllKeys;
  }

  private RsmException otherSource(String reason) {
    return new ForeignKeysException(
        "the target holds a mirror of etcd %s, and %s does not seem to be that cluster: %s"
            .formatted(String.join(",", target.checkpoint().from()), source, reason));
  }

  /** Returns the checkpoint of a new copy at the source's current revision. */
  private MirrorCheckpoint emptyCheckpoint() throws InterruptedException {
    return MirrorRoles.initialCheckpoint(settings, source, leaderLease);
  }

  private void follow(long goal) throws InterruptedException {
    context.setAppliedRevision(checkpoint.revision().revision());
    try (RevisionPrefetcher prefetcher =
        new RevisionPrefetcher(settings, context, watch(), checkpoint.revision())) {
      while (true) {
        context.checkStopped();
        beginLeaseRecords();
        readiness.update(new RevisionGap(sourceRevision(), target.revision()));
        context.setPhase(checkpoint.complete() ? Phase.FOLLOWING : Phase.COPYING);
        applyPrefetched(prefetcher);
        if (!checkpoint.complete()) {
          copySlice(prefetcher);
        } else if (checkpoint.revision().revision() >= goal) {
          write(new ChangeSet());
          return;
        } else if (!prefetcher.await(POLL)) {
          recordDigest(prefetcher);
        }
        maintainTarget();
      }
    }
  }

  private long sourceRevision() {
    return Math.max(context.sourceRevision(), checkpoint.revision().revision());
  }

  private RevisionWatch watch() {
    EtcdConfig config = settings.source().config();
    return source.isLimited()
        ? new RangeWatch(config, checkpoint.cluster(), KeyInterval.ofPrefix(range.prefix()))
        : new ClusterWatch(config, checkpoint.cluster());
  }

  /** Applies the revisions that have already arrived, in batches, for at most one time slice. */
  private void applyPrefetched(RevisionPrefetcher prefetcher) throws InterruptedException {
    long deadline = System.nanoTime() + SLICE_NANOS;
    while (prefetcher.await(Duration.ZERO) && System.nanoTime() - deadline < 0) {
      ChangeSet changes = new ChangeSet();
      RevisionEvents last = null;
      for (RevisionEvents next = prefetcher.peek(); next != null; next = prefetcher.peek()) {
        ChangeSet more = changesOf(next, prefetcher);
        // A large revision starts its own transaction, so that it is applied atomically if
        // possible.
        if (!changes.isEmpty() && !target.fits(changes, more)) {
          break;
        }
        changes.addAll(more);
        last = next;
        prefetcher.take();
      }
      markSourceVerified();
      checkpoint = checkpoint.at(LastRevision.of(last));
      if (!changes.isEmpty()) {
        write(changes);
      }
      context.setAppliedRevision(checkpoint.revision().revision());
    }
  }

  /** Returns the changes of a revision to the keys that have already been copied. */
  private ChangeSet changesOf(RevisionEvents revision, RevisionPrefetcher prefetcher) {
    ChangeSet changes = new ChangeSet();
    for (Event event : revision.events()) {
      ByteString key = event.getKv().getKey();
      if (range.containsSourceKey(key)
          && KeyRange.isBelow(range.suffix(key), checkpoint.copied())) {
        boolean deleted = event.getType() == Event.EventType.DELETE;
        KeyLease lease = KeyLease.of(event.getKv());
        changes.set(
            range.targetKey(range.suffix(key)),
            deleted ? null : event.getKv().getValue(),
            lease.id(),
            lease.created());
        changes.setTtl(lease.id(), prefetcher.ttl(lease.id()));
      }
    }
    if (changes.isEmpty()) {
      boolean onlyReserved =
          revision.events().stream().allMatch(each -> KeyRange.isReserved(each.getKv().getKey()));
      onlyReservedKeysChanged = onlyReserved && (onlyReservedKeysChanged || !checkpointDirty);
      checkpointDirty = true;
    }
    return changes;
  }

  /**
   * Copies the next keys at the checkpoint's revision. It yields after one time slice if revisions
   * are waiting.
   */
  private void copySlice(RevisionPrefetcher prefetcher) throws InterruptedException {
    long deadline = System.nanoTime() + SLICE_NANOS;
    if (checkpoint.copied().isEmpty()) {
      context.resetCompared();
      comparedAllKeys = true;
    }
    long revision = target.revision();
    try (RangeSynchronizer.Pass pass = synchronizer.new Pass(checkpoint)) {
      while (!checkpoint.complete()
          && (System.nanoTime() - deadline < 0 || !prefetcher.await(Duration.ZERO))) {
        context.checkStopped();
        ChangeSet changes = new ChangeSet();
        ByteString next = pass.next(changes);
        target.sweepLeases(changes, checkpoint.copied(), next);
        MirrorCheckpoint advanced = checkpoint.copiedBelow(next).heldBy(leaderLease.id());
        checkpointDirty = true;
        onlyReservedKeysChanged = false;
        if (!changes.isEmpty() || next == null || idlePace.due(System.nanoTime())) {
          if (!target.write(advanced, changes, checkpoint.copied(), next, revision)) {
            return;
          }
          onWritten(changes);
        }
        checkpoint = advanced;
      }
    } catch (LostPlaceException e) {
      // The revision is already compacted. Either newer ones arrive, or the prefetcher reports the
      // failure.
      prefetcher.await(POLL);
    }
  }

  /** Records that the source continues the checkpoint's history, and adopts its new addresses. */
  private void markSourceVerified() {
    if (!sourceVerified) {
      sourceVerified = true;
      checkpoint = checkpoint.withAddresses(settings.source().addresses());
    }
  }

  private void write(ChangeSet changes) throws InterruptedException {
    checkpoint = checkpoint.heldBy(leaderLease.id());
    long recorded = target.sourceRevision();
    if (recorded > 0
        && sourceRevision() - Math.max(recorded, checkpoint.revision().revision()) > RECORDED_LAG) {
      changes.setSourceRevision(sourceRevision());
    }
    target.write(checkpoint, changes);
    onWritten(changes);
  }

  private void onWritten(ChangeSet changes) {
    if (changes.isEmpty() && onlyReservedKeysChanged) {
      idlePace.wroteAlone();
    } else {
      idlePace.wroteChange();
    }
    checkpointDirty = false;
    lastTargetCheckNanos = System.nanoTime();
    context.recordWritten(changes.size());
  }

  /** Writes the checkpoint if it is due. Otherwise it periodically checks for other writers. */
  private void maintainTarget() throws InterruptedException {
    if (leaderLease.id() != checkpoint.lease()
        || target.hasStaleLeases()
        || (checkpointDirty && idlePace.due(System.nanoTime()))) {
      write(new ChangeSet());
    } else if (System.nanoTime() - lastTargetCheckNanos >= TARGET_CHECK_NANOS) {
      target.check();
      lastTargetCheckNanos = System.nanoTime();
    }
  }

  /**
   * Stores the digest of the checkpoint's revision once the watch has returned it. Without that, an
   * idle source could not be recognized later.
   */
  private void recordDigest(RevisionPrefetcher prefetcher) throws InterruptedException {
    LastRevision joined = prefetcher.joinedAt();
    if (joined != null && joined.revision() == checkpoint.revision().revision()) {
      markSourceVerified();
      if (!joined.equals(checkpoint.revision())) {
        checkpoint = checkpoint.at(joined);
        write(new ChangeSet());
      }
    }
  }

  @Override
  public void close() {
    readiness.close();
    synchronizer.close();
  }
}
