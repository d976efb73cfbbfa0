package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.LeaderLease;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.client.watch.RangeWatch;
import io.picsou.etcd.replication.history.HeartbeatTrail;
import io.picsou.etcd.replication.history.Heartbeats;
import io.picsou.etcd.replication.history.HistoryGate.Judgment;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import io.picsou.etcd.replication.history.HistoryGate.Verdict;
import io.picsou.etcd.replication.history.MirrorHistory;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.etcd.replication.lease.Heartbeat;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.ChainState;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.RewriteRecord;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.IdleCheckpointTimer;
import io.picsou.etcd.replication.write.TooLargeException;
import io.picsou.rsm.RsmException;
import io.picsou.standby.mirror.MirrorProgress.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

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
  private static final Duration SLICE = Duration.ofMillis(250);

  private static final Duration POLL = Duration.ofMillis(100);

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

  /** The source is a standby, and has begun to copy all keys from its own source. */
  static final class SourceIncompleteException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** A revision of the source, and what it changes in the target. */
  private record ChangedRevision(RevisionEvents events, ChangeSet changes) {}

  private final MirrorSettings settings;
  private final KeyRange range;
  private final MirrorContext context;
  private final ClusterClient source;
  private final MirrorWriter target;
  private final LeaderLease leaderLease;
  private final RangeSynchronizer synchronizer;
  private final MirrorReadiness readiness;
  private final MirrorGate gate;
  private final Optional<Duration> heartbeatInterval;

  /** The source's own replication, as of the checkpoint's revision. */
  private final ChainState chain;

  private final HeartbeatTrail trail = new HeartbeatTrail(Heartbeats.DEFAULT_KEYS);

  private final IdleCheckpointTimer idleTimer =
      new IdleCheckpointTimer(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /**
   * The state that the target has reached. The stored checkpoint can be older if no mirrored key
   * has changed since it was written.
   */
  private MirrorCheckpoint checkpoint;

  /** By which revisions the checkpoint in memory is ahead of the stored one. A write resets it. */
  private enum Unstored {
    NONE,
    /** They change only reserved keys, such as checkpoints, so storing them could echo for ever. */
    RESERVED_KEYS,
    OTHER_KEYS
  }

  private Unstored unstored = Unstored.NONE;

  /**
   * Whether the source is known to be the checkpoint's cluster, by a shared address or by its
   * history.
   */
  private boolean sourceVerified = true;

  /** A sample that becomes evidence once the watch has shown the history to be the same. */
  private RaftSample unverifiedSample;

  /** Whether the first Raft position is still to be stored, which an idle mirror must do too. */
  private boolean firstEvidence;

  private boolean comparedAllKeys;
  private boolean recordsLeases;

  /** How often an idle mirror checks the target for foreign writes and takeovers. */
  private final Timer nextTargetCheck = Timer.start(Duration.ofSeconds(1));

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
      MirrorGate gate,
      LeaderLease leaderLease) {
    this.settings = settings;
    this.range = settings.range();
    this.context = context;
    this.source = source;
    this.target = target;
    this.leaderLease = leaderLease;
    this.synchronizer = new RangeSynchronizer(settings, context, target);
    this.gate = gate;
    this.heartbeatInterval = settings.source().config().heartbeatInterval();
    this.chain = new ChainState(source, range.prefix());
    this.readiness = new MirrorReadiness(settings, context);
  }

  /**
   * Replicates until the mirror is stopped, or until the target has reached this source revision.
   *
   * @param newCopy whether the planner has just written the checkpoint, for a new copy or after a
   *     planned switch
   */
  void run(long goal, boolean newCopy) throws InterruptedException {
    chooseStart(newCopy);
    while (true) {
      String rewritten = null;
      try {
        chain.load(checkpoint.revision().revision());
        if (!beginLeaseRecords()) {
          write(new ChangeSet());
        }
        ChangeSet role = sourceRole();
        if (!role.isEmpty()) {
          write(role);
        }
        follow(goal);
        return;
      } catch (HistoryUnavailableException e) {
        if (!sourceVerified && e.isHistoryRewritten()) {
          throw otherSource(e.reason());
        }
        TopologyChecks.checkOneCluster(settings.source());
        rewritten = e.isHistoryRewritten() ? e.reason() : null;
        context.log("source: " + e.reason() + "; comparing all keys");
        rewindLostHeartbeats(rewritten != null);
      } catch (RsmException e) {
        if (source.isLimited() || !Requests.isDenied(e) || !source.checkLimited()) {
          throw e;
        }
        context.log(LIMITED_USER_MESSAGE);
      }
      trail.clear();
      resynchronize(rewritten, false);
    }
  }

  /**
   * Moves the checkpoint back if a restore has lost only heartbeats. The target is the same at both
   * revisions, but at the later one, new writes to the source would look like lost ones.
   */
  private void rewindLostHeartbeats(boolean rewritten) throws InterruptedException {
    if (!checkpoint.complete()
        || checkpoint.partial()
        || (!rewritten && gate.raft(source.raftSample()) != Raft.RESTARTED)) {
      return;
    }
    long shared = trail.findIn(source);
    if (shared > 0 && shared < target.checkpoint().revision().revision()) {
      context.log("source: it has lost only heartbeats, after revision " + shared);
      checkpoint = checkpoint.at(LastRevision.stored(shared, null));
      write(new ChangeSet());
    }
  }

  /**
   * Starts a comparison of all keys, if the gate permits it. Apart from the planner's new copy,
   * this is the only way in which the checkpoint skips revisions.
   *
   * @param rewritten why the source is known to have another history, or null
   * @param mayResume whether to keep the checkpoint instead, if the source continues it
   */
  private void resynchronize(String rewritten, boolean mayResume) throws InterruptedException {
    while (true) {
      failIfSourceIncomplete();
      RaftSample sample = source.raftSample();
      String replacement = gate.replacement();
      Judgment judgment = gate.judge(replacement == null ? rewritten : replacement, sample);
      // Foreign writes would be mistaken for writes that the source has lost.
      target.check();
      MirrorCheckpoint stored = target.checkpoint().heldBy(leaderLease.id());
      boolean continues = judgment.verdict() == Verdict.CONTINUES;
      // A cluster whose members were all replaced has new addresses, but keeps its role record.
      if (!sourceVerified
          && !continues
          && (judgment.verdict() == Verdict.OTHER || !gate.hasRecordedId())) {
        throw otherSource(judgment.reason());
      }
      if (judgment.verdict() == Verdict.OTHER) {
        target.write(stored.asRestored(), new ChangeSet());
        throw new SourceRestoredException(judgment.reason());
      }
      if (replacement != null) {
        // The target loses nothing, but only the planner may accept another cluster.
        throw new SourceRestoredException(replacement);
      }
      if (!continues) {
        gate.save(judgment);
      }
      MirrorCheckpoint empty = emptyCheckpoint();
      RaftSample later = source.raftSample();
      // The verdict is void if the source was restored during the comparison.
      if (sample == null || later == null || later.continues(sample.position())) {
        boolean resumes = mayResume && continues && gate.raft(sample) != Raft.RESTARTED;
        checkpoint = resumes ? stored : empty;
        long newestCreated = resumes ? target.history().newestCreated() : 0;
        target.setHistory(new MirrorHistory(newestCreated, position(sample)));
        markSourceVerified();
        return;
      }
    }
  }

  private static RaftPosition position(RaftSample sample) {
    return sample == null ? null : sample.position();
  }

  /** Keeps the target as it is while the source has a mixture of old and new keys. */
  private void failIfSourceIncomplete() throws InterruptedException {
    if (new ChainState(source, range.prefix()).load(0).incomplete() != null) {
      throw new SourceIncompleteException();
    }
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
    changes.setSourceRevision(
        Math.max(checkpoint.revision().revision(), chain.summary().firstRevision()));
    write(changes);
    recordsLeases = true;
    return true;
  }

  /** Decides whether to read the source's history from the checkpoint, or to compare all keys. */
  private void chooseStart(boolean newCopy) throws InterruptedException {
    MirrorCheckpoint stored = target.checkpoint();
    checkpoint = stored.heldBy(leaderLease.id());
    RaftSample sample = source.raftSample();
    long lag = source.header().getRevision() - stored.revision().revision();
    if (source.isLimited() && !(newCopy && stored.complete())) {
      context.log(LIMITED_USER_MESSAGE);
    }
    if (newCopy) {
      // Only a copy reads the create revisions of the existing keys.
      long newestCreated = stored.complete() ? MirrorHistory.UNKNOWN : 0;
      target.setHistory(new MirrorHistory(newestCreated, position(sample)));
      return;
    }
    sourceVerified = !Collections.disjoint(stored.from(), settings.source().addresses());
    if (source.isLimited()) {
      resynchronize(null, false);
    } else if (sourceVerified && lag > ClusterWatch.MAX_LAG_REVISIONS) {
      context.log("source: the target is " + lag + " revisions behind; comparing all keys instead");
      resynchronize(null, false);
    } else if (stored.revision().digest() == 0 || gate.raft(sample) == Raft.RESTARTED) {
      // The watch cannot verify a revision without a digest, and it verifies only that one.
      resynchronize(null, true);
    } else {
      unverifiedSample = sample;
    }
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
    context.resetRevisionTimes();
    try (RevisionPrefetcher prefetcher =
            new RevisionPrefetcher(settings, context, watch(), checkpoint.revision());
        RaftMonitor raft = new RaftMonitor(settings)) {
      while (true) {
        context.checkStopped();
        trackRaft(raft.poll());
        beginLeaseRecords();
        readiness.update(
            new RevisionGap(sourceRevision(), target.revision()), target.supersededBytes());
        context.setPhase(checkpoint.complete() ? Phase.FOLLOWING : Phase.COPYING);
        applyPrefetched(prefetcher);
        if (!checkpoint.complete()) {
          recordDigest(prefetcher);
          copySlice(prefetcher);
        } else if (checkpoint.revision().revision() >= goal && !isSourceIncomplete()) {
          write(heartbeat(context.startMillis())); // The goal was read after the start.
          return;
        } else if (!prefetcher.await(POLL)) {
          recordDigest(prefetcher);
        }
        maintainTarget();
        if (goal == Long.MAX_VALUE && checkpoint.complete()) {
          rewriteOldKeys(/* toEnd= */ false);
        }
      }
    }
  }

  /** See {@link MirrorWriter#rewriteOldKeys}. */
  void rewriteOldKeys(boolean toEnd) throws InterruptedException {
    target.rewriteOldKeys(sourceRevision(), toEnd);
  }

  /** Updates the evidence. It also detects a restore that a proxy hides from the watch. */
  private void trackRaft(RaftSample sample) {
    RaftPosition recorded = target.history().raft();
    if (sample == null || recorded == null) {
      return;
    }
    if (!sample.continues(recorded)) {
      throw new HistoryUnavailableException(
          "its Raft log has started again", "the source was restored");
    }
    target.setHistory(target.history().at(sample.position()));
  }

  /** Returns whether the source was an incomplete copy at the checkpoint's revision. */
  private boolean isSourceIncomplete() {
    return chain.summary().incomplete() != null;
  }

  /** Returns the highest revision that clients may have seen, also earlier in a chain. */
  private long sourceRevision() {
    long own = Math.max(context.sourceRevision(), checkpoint.revision().revision());
    return Math.max(own, chain.summary().firstRevision());
  }

  private RevisionWatch watch() {
    EtcdConfig config = settings.source().config();
    return source.isLimited()
        ? new RangeWatch(config, checkpoint.cluster(), KeyInterval.ofPrefix(range.prefix()))
        : new ClusterWatch(config, checkpoint.cluster());
  }

  /** Applies the revisions that have already arrived, in batches, for at most one time slice. */
  private void applyPrefetched(RevisionPrefetcher prefetcher) throws InterruptedException {
    Timer deadline = Timer.start(SLICE);
    while (prefetcher.await(Duration.ZERO) && !deadline.isExpired()) {
      ChangeSet changes = new ChangeSet();
      List<ChangedRevision> batch = new ArrayList<>();
      RevisionEvents last = null;
      Timer batchDeadline = Timer.start(SLICE);
      for (RevisionEvents next = prefetcher.peek(); next != null; next = prefetcher.peek()) {
        ChangeSet more = changesOf(next, prefetcher);
        // A large revision starts its own transaction, so that it is applied atomically if
        // possible.
        if (!changes.isEmpty() && !target.fits(changes, more)) {
          break;
        }
        changes.addAll(more);
        if (!more.isEmpty()) {
          batch.add(new ChangedRevision(next, more));
        }
        recordEvidence(next);
        last = next;
        prefetcher.take();
        // Revisions of other keys, or of one key that keeps changing, never fill a batch.
        if (batchDeadline.isExpired()) {
          break;
        }
      }
      markSourceVerified();
      checkpoint = checkpoint.at(LastRevision.of(last));
      if (source.isLimited() && chain.isChain()) {
        // The watch of such a user does not show the source's checkpoints.
        chain.load(last.revision());
      }
      if (!changes.isEmpty()) {
        writeBatch(batch, changes);
      }
      context.setAppliedRevision(checkpoint.revision().revision());
    }
  }

  /**
   * Writes the merged changes of the revisions up to the checkpoint. If the target refuses their
   * size, it gets fewer revisions at a time. A split by keys would tear small transactions apart.
   */
  private void writeBatch(List<ChangedRevision> batch, ChangeSet merged)
      throws InterruptedException {
    if (batch.size() == 1) {
      write(merged);
      return;
    }
    try {
      target.writeAtomically(prepareWrite(merged), merged);
      onWritten(merged);
    } catch (TooLargeException e) {
      LastRevision end = checkpoint.revision();
      int half = batch.size() / 2;
      writeUpTo(LastRevision.of(batch.get(half - 1).events()), batch.subList(0, half));
      writeUpTo(end, batch.subList(half, batch.size()));
    }
  }

  private void writeUpTo(LastRevision end, List<ChangedRevision> batch)
      throws InterruptedException {
    checkpoint = checkpoint.at(end);
    chain.load(end.revision());
    ChangeSet merged = new ChangeSet();
    batch.forEach(revision -> merged.addAll(revision.changes()));
    writeBatch(batch, merged);
  }

  /** Notes what a revision shows about the source, apart from its changes. */
  private void recordEvidence(RevisionEvents revision) {
    trail.add(revision);
    for (Event event : revision.events()) {
      KeyValue key = event.getKv();
      if (KeyRange.isReserved(key.getKey())) {
        chain.apply(event);
      } else if (key.getVersion() == 1
          && key.getLease() == 0
          && range.containsSourceKey(key.getKey())) {
        target.setHistory(target.history().afterCreation(revision.revision()));
      }
    }
  }

  /** Returns the changes of a revision to the keys that have already been copied. */
  private ChangeSet changesOf(RevisionEvents revision, RevisionPrefetcher prefetcher) {
    ChangeSet changes = new ChangeSet();
    for (Event event : isRewrite(revision) ? List.<Event>of() : revision.events()) {
      ByteString key = event.getKv().getKey();
      if (range.containsSourceKey(key)
          && KeyRange.isBelow(range.suffix(key), checkpoint.copied())) {
        boolean deleted = event.getType() == Event.EventType.DELETE;
        KeyLease lease = KeyLease.of(event.getKv());
        changes.set(
            range.targetKey(range.suffix(key)), deleted ? null : event.getKv().getValue(), lease);
        changes.setTtl(lease.id(), prefetcher.ttl(lease.id()));
      }
    }
    if (changes.isEmpty()) {
      boolean onlyReserved =
          revision.events().stream().allMatch(each -> KeyRange.isReserved(each.getKv().getKey()));
      unstored =
          onlyReserved && unstored != Unstored.OTHER_KEYS
              ? Unstored.RESERVED_KEYS
              : Unstored.OTHER_KEYS;
    }
    return changes;
  }

  /**
   * Returns whether the source is a standby, and has only written old keys again. That changes no
   * value and no lease, so a copy of it would only fill the target.
   */
  private static boolean isRewrite(RevisionEvents revision) {
    return revision.events().stream()
        .map(Event::getKv)
        .anyMatch(
            key -> KeyRange.isReserved(key.getKey()) && RewriteRecord.isRecord(key.getValue()));
  }

  /**
   * Copies the next keys at the checkpoint's revision. It yields after one time slice if revisions
   * are waiting.
   */
  private void copySlice(RevisionPrefetcher prefetcher) throws InterruptedException {
    Timer deadline = Timer.start(SLICE);
    if (checkpoint.copied().isEmpty()) {
      context.resetCompared();
      comparedAllKeys = true;
    }
    long revision = target.revision();
    try (RangeSynchronizer.Pass pass = synchronizer.new Pass(checkpoint)) {
      while (!checkpoint.complete()
          && (!deadline.isExpired() || !prefetcher.await(Duration.ZERO))) {
        context.checkStopped();
        ChangeSet changes = new ChangeSet();
        ByteString next = pass.next(changes);
        target.sweepLeases(changes, checkpoint.copied(), next);
        MirrorCheckpoint advanced = checkpoint.copiedBelow(next).heldBy(leaderLease.id());
        unstored = Unstored.OTHER_KEYS;
        if (!changes.isEmpty() || next == null || idleTimer.due(System.nanoTime())) {
          if (!target.write(toStore(advanced), changes, checkpoint.copied(), next, revision)) {
            return;
          }
          onWritten(changes);
        }
        checkpoint = advanced;
      }
    } catch (HistoryUnavailableException e) {
      // The revision is already compacted. Either newer ones arrive, or the prefetcher reports the
      // failure.
      prefetcher.await(POLL);
    }
  }

  /** Records that the source continues the checkpoint's history, and adopts its new addresses. */
  private void markSourceVerified() {
    if (unverifiedSample != null) {
      firstEvidence = target.history().raft() == null;
      target.setHistory(target.history().at(unverifiedSample.position()));
      unverifiedSample = null;
    }
    if (!sourceVerified) {
      sourceVerified = true;
      checkpoint = checkpoint.withAddresses(settings.source().addresses());
    }
  }

  private void write(ChangeSet changes) throws InterruptedException {
    target.write(prepareWrite(changes), changes);
    onWritten(changes);
  }

  /** Completes the changes, and returns the checkpoint to store with them. */
  private MirrorCheckpoint prepareWrite(ChangeSet changes) throws InterruptedException {
    checkpoint = checkpoint.heldBy(leaderLease.id());
    if (isRecordedRevisionBehind(sourceRevision())) {
      changes.setSourceRevision(sourceRevision());
    }
    return toStore(checkpoint);
  }

  private boolean isRecordedRevisionBehind(long revision) throws InterruptedException {
    long recorded = target.sourceRevision();
    return recorded > 0
        && revision - Math.max(recorded, checkpoint.revision().revision()) > RECORDED_LAG;
  }

  /**
   * Adds the state of the chain to what is stored next. The checkpoint is partial while the mirror
   * replays a copy that the source has completed since.
   */
  private MirrorCheckpoint toStore(MirrorCheckpoint next) throws InterruptedException {
    boolean wasStandby = target.history().standby();
    // A source without any checkpoint may have been wiped, which the watch has yet to report.
    target.setHistory(
        target
            .history()
            .withStandby(chain.summary().firstRevision() > 0 || (wasStandby && !chain.isChain())));
    if (!isSourceIncomplete()) {
      return next;
    }
    failIfSourceIncomplete();
    return next.asPartial();
  }

  private void onWritten(ChangeSet changes) {
    if (changes.isEmpty() && unstored == Unstored.RESERVED_KEYS) {
      idleTimer.wroteWithoutChanges();
    } else {
      idleTimer.wroteWithChanges();
    }
    unstored = Unstored.NONE;
    firstEvidence = false;
    nextTargetCheck.reset();
    context.recordWritten(changes.size());
  }

  /**
   * Returns the change that stores up to which time the copy is complete. It is empty unless one is
   * due.
   *
   * @param millis a time at which the source had no revision after the checkpoint's, or 0
   */
  private ChangeSet heartbeat(long millis) throws InterruptedException {
    ChangeSet changes = sourceRole();
    boolean isComplete =
        sourceVerified && checkpoint.complete() && !checkpoint.partial() && !isSourceIncomplete();
    if (heartbeatInterval.isPresent() && isComplete && millis > 0) {
      long interval = heartbeatInterval.get().toMillis();
      long time = interval == 0 ? Heartbeat.OFF : millis;
      long stored =
          Objects.requireNonNullElse(target.leases().fact(SourceFact.TIME), Heartbeat.OFF);
      if (time != stored && Math.abs(time - stored) >= interval) {
        changes.leases().setFact(SourceFact.TIME, time);
      }
    }
    return changes;
  }

  /**
   * Returns the change that stores whether the source is a standby, if that has changed. A source
   * that is not verified may lack its checkpoint because it was wiped.
   */
  private ChangeSet sourceRole() throws InterruptedException {
    ChangeSet changes = new ChangeSet();
    boolean isStandby = chain.summary().isStandby();
    if (isStandby != SourceFact.isTrue(target.leases().fact(SourceFact.STANDBY))
        && (isStandby || sourceVerified)) {
      changes.leases().setFact(SourceFact.STANDBY, isStandby ? 1 : 0);
    }
    return changes;
  }

  /** Writes the checkpoint if it is due. Otherwise it periodically checks for other writers. */
  private void maintainTarget() throws InterruptedException {
    ChangeSet heartbeat =
        heartbeat(context.revisionTimes().advanceTo(checkpoint.revision().revision()));
    if (!heartbeat.isEmpty()) {
      write(heartbeat);
    } else if (leaderLease.id() != checkpoint.lease()
        || firstEvidence
        || target.hasStaleLeases()
        || target.checkpoint().partial() != (checkpoint.partial() || isSourceIncomplete())
        || isRecordedRevisionBehind(chain.summary().firstRevision())
        || (unstored != Unstored.NONE && idleTimer.due(System.nanoTime()))) {
      write(new ChangeSet());
    } else if (nextTargetCheck.isExpired()) {
      target.check();
      nextTargetCheck.reset();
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
        checkpoint =
            checkpoint.partial() ? checkpoint.at(joined).asPartial() : checkpoint.at(joined);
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
