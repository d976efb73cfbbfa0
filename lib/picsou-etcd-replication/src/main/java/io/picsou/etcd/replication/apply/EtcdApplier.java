package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.ClusterSplit;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.conflict.Echo;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.conflict.TwoWayConflictResolver;
import io.picsou.etcd.replication.lease.LeaseChanges;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.StandbyHealth;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.PartialEntry;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.timeline.DivergedException;
import io.picsou.etcd.replication.timeline.HistoryGuard;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.IdleCheckpointTimer;
import io.picsou.etcd.replication.write.LinkGuard;
import io.picsou.etcd.replication.write.TooLargeException;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a log of {@link EtcdRevision}s and snapshot chunks to an etcd cluster, exactly once.
 *
 * <p>Each transaction also advances the checkpoint, a key that holds the last applied sequence
 * number, with a compare-and-swap. Retries and concurrent appliers therefore never apply an entry
 * twice. A revision is split across transactions only if the target refuses it as too large.
 * Consecutive revisions share one where possible. They stay pending until the batch is full, or
 * until {@link #flush} or {@link #keepUp} is called. A batch also ends when a key repeats, so that
 * watchers of the target see every change. Only an applier that lags merges such changes. Not
 * thread-safe.
 */
public final class EtcdApplier implements StandbyApplier.Shared {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdApplier.class);

  /**
   * An idle applier reads the checkpoint at this interval, to detect that the target was restored.
   */
  static final Duration CHECKPOINT_REFRESH = Duration.ofSeconds(10);

  /**
   * The maximum number of entries in one transaction. It also bounds entries without changes, which
   * take no space.
   */
  private static final int MAX_BATCH_ENTRIES = 5_000;

  /**
   * The checkpoint is written after this many entries without changes, because a promotion derives
   * the source's revision from it.
   */
  private static final int MAX_EMPTY_ENTRIES = 1_000;

  /** How long one call may spend on deleting stale lease records. */
  private static final Duration CLEANUP = Duration.ofMillis(500);

  /** How long one call may work on a single entry before it throws a retriable exception. */
  private static final Duration SLICE = Duration.ofSeconds(5);

  /** The conflict resolver does not probe the target's request size, so it stays well below it. */
  private static final int MAX_RESOLVER_BYTES = 512 << 10;

  private static final long UNKNOWN = -1;

  private final KvClient target;
  private final SinkCheckpoint checkpoint;
  private final ByteString stateKey;
  private final EntryDecoder decoder;
  private final PendingEntries pending = new PendingEntries();
  private final MergePolicy mergePolicy;
  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreignKeys;
  private final HistoryGuard history;
  private final EtcdConfig config;
  private final BackupAdoption backup;
  private final RevisionApplier revisions;
  private final SnapshotChunkApplier chunks;
  private final TwoWayConflictResolver conflictResolver;
  private final SinkReadiness readiness;
  private final SinkRewriter rewriter;
  private final IdleCheckpointTimer idleTimer =
      new IdleCheckpointTimer(Duration.ofSeconds(1), Duration.ofHours(1));

  /** The sequence number in the checkpoint, or {@link #UNKNOWN} until it has been read. */
  private long applied = UNKNOWN;

  private final Timer nextRefresh = Timer.expired(CHECKPOINT_REFRESH);

  /** Whether another applier has moved the checkpoint since {@link #wasOvertaken} was called. */
  private boolean overtaken;

  /** The {@link #progress} after this applier's last transaction with revisions. */
  private long writtenProgress = UNKNOWN;

  /** The last entry whose steps this applier has left to another one, or 0. */
  private long yieldedSequence;

  private boolean hasReadLeases;

  /** Whether the caller has to repeat {@link #apply}, whose request may still be in flight. */
  private boolean isApplying;

  private final LinkId link;

  /** Whether the entries before the log's first snapshot are no basis for a complete copy. */
  private boolean beginsWithSnapshot;

  private boolean hasCheckpoint;
  private boolean isOneCluster;

  /** The sequence number of the last entry that was added to the pending batch. */
  private long lastAccepted = UNKNOWN;

  private EtcdApplier(EtcdConfig config, String rsmId, LinkId link, Duration timeout) {
    this.target = new KvClient(config, timeout);
    this.checkpoint = SinkCheckpoint.of(config.appliedPrefix(), rsmId);
    ReservedKeys reserved = ReservedKeys.of(config.appliedPrefix());
    this.decoder = new EntryDecoder(target, reserved);
    int maxTxnOps = config.getInt(EtcdConfig.TXN_OPS);
    int txnBytes = Math.min(MAX_RESOLVER_BYTES, config.getInt(EtcdConfig.TXN_BYTES));
    this.mergePolicy = new MergePolicy(config.mergesWhenLagging(), System.nanoTime());
    KeyIntervals scope = KeyIntervals.ALL.without(reserved.prefixes());
    SinkKeys sinkKeys = new SinkKeys(config.appliedPrefix(), rsmId);
    this.stateKey = sinkKeys.state();
    this.writer =
        new CheckpointedWriter(
            target, config, checkpoint.key(), sinkKeys.scanned(), scope, timeout);
    this.link = link;
    this.beginsWithSnapshot = link.baseRevision() > 0;
    if (link.isKnown()) {
      writer.restrictTo(new LinkGuard(sinkKeys, link));
    }
    this.config = config;
    this.history = new HistoryGuard(target, sinkKeys);
    writer.restrictTo(history);
    this.backup = new BackupAdoption(writer, sinkKeys, scope);
    this.foreignKeys = new ForeignKeyGuard(config, target, writer, checkpoint, rsmId, scope);
    this.revisions = new RevisionApplier(target, writer, foreignKeys, sinkKeys);
    SnapshotGuard guard = new SnapshotGuard(config, target, writer, checkpoint, foreignKeys);
    this.chunks = new SnapshotChunkApplier(config, writer, foreignKeys, guard, reserved, sinkKeys);
    this.conflictResolver =
        new TwoWayConflictResolver(target, checkpoint, rsmId, maxTxnOps, txnBytes);
    this.readiness = new SinkReadiness(config, rsmId);
    this.rewriter = new SinkRewriter(this::settle, target, config, writer, foreignKeys, sinkKeys);
  }

  /**
   * Opens an applier and reads its checkpoint.
   *
   * @param rsmId the name of the log, which is part of the checkpoint's key
   * @throws RsmException if etcd cannot be read within {@code etcd.unreachable.timeout.ms}
   */
  public static EtcdApplier open(EtcdConfig config, String rsmId) throws InterruptedException {
    EtcdApplier applier = prepare(config, rsmId, timeout(config));
    refreshOrClose(applier);
    return applier;
  }

  /** A silent member fails only after the request timeout. The unreachable timeout starts then. */
  public static Duration timeout(EtcdConfig config) {
    return config
        .getDuration(EtcdConfig.REQUEST_TIMEOUT)
        .plus(config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT));
  }

  /** Reads the checkpoint of a new applier, and closes it if that fails. */
  public static void refreshOrClose(StandbyApplier.Shared applier) throws InterruptedException {
    try {
      applier.refresh();
    } catch (RsmException | InterruptedException e) {
      applier.close();
      throw e;
    }
  }

  /**
   * Creates an applier without contacting etcd, for callers that must not block for long. {@link
   * #applied} returns 0 until a call of {@link #keepUp} has succeeded.
   *
   * @param timeout how long one call waits for etcd before it throws a retriable exception. The
   *     caller can repeat the call to keep waiting, any number of times.
   */
  public static EtcdApplier prepare(EtcdConfig config, String rsmId, Duration timeout) {
    return prepare(config, rsmId, LinkId.UNKNOWN, timeout);
  }

  /** Like {@link #prepare(EtcdConfig, String, Duration)}, for the entries of a known link. */
  public static EtcdApplier prepare(
      EtcdConfig config, String rsmId, LinkId link, Duration timeout) {
    return new EtcdApplier(config, rsmId, link, timeout);
  }

  @Override
  public long applied() {
    return Math.max(0, applied);
  }

  @Override
  public void apply(Frame frame) throws InterruptedException {
    if (applied == UNKNOWN) {
      readCheckpoint();
    }
    isApplying = true;
    for (Entry entry : frame.entries()) {
      if (entry.sequence() > position()) {
        accept(entry);
      }
    }
    isApplying = false;
  }

  /** Returns the last sequence number that is applied or pending. */
  private long position() {
    return Math.max(applied(), lastAccepted);
  }

  /** A wiped standby is filled as after a gap, so it is incomplete until a snapshot ends. */
  private boolean awaitsSnapshot() {
    return beginsWithSnapshot && !hasCheckpoint;
  }

  private void accept(Entry entry) throws InterruptedException {
    boolean isChunk = SnapshotChunk.isChunk(entry.payload());
    // Unless the link's ID has a base revision, the operator may have seeded the target by hand.
    boolean mayAdopt = entry.sequence() == 1 && !isChunk && link.baseRevision() == 0;
    if (!hasCheckpoint && link.isKnown()) {
      beginsWithSnapshot |= BackupAdoption.baseRevision(entry) > 0;
    }
    if (awaitsSnapshot() && !mayAdopt && !(isChunk && entry.isStart())) {
      return;
    }
    if (entry.sequence() != position() + 1 && !(isChunk && entry.isStart())) {
      throw RsmException.fatal(
          "entry %s came where entry %s belongs: it cannot be applied to etcd %s"
              .formatted(entry.sequence(), position() + 1, target));
    }
    if (!hasCheckpoint && link.isKnown() && !isOneCluster) {
      requireOneCluster();
    }
    if (isChunk) {
      rewriter.recordFloorIfEmpty();
      flush();
      applyChunk(entry);
      return;
    }
    if (entry.sequence() == 1) {
      switch (backup.adoptKeys(entry, Timer.start(SLICE))) {
        case ADOPTED -> readCheckpoint();
        case NOTHING_TO_ADOPT -> {}
        case UNFINISHED ->
            throw new UnansweredException(
                "still checking whether the target is a backup of the source");
      }
      if (awaitsSnapshot()) {
        LOG.warn("etcd {} is no backup of the base revision, so it waits for a snapshot", target);
        return;
      }
    }
    rewriter.recordFloorIfEmpty();
    ChangeSet changes = changesOf(entry);
    if (changes.leases().hasFact(SourceFact.TIME) && !acceptsHeartbeat()) {
      changes.leases().unsetFact(SourceFact.TIME);
    }
    if (!fits(changes)) {
      flush();
    } else if (pending.repeatsKey(changes) && !mergePolicy.tryMerge(System.nanoTime())) {
      flush(true);
    }
    checkHistory(entry);
    // The flush may have shown that another applier has already applied this entry.
    if (entry.sequence() > applied) {
      lastAccepted = entry.sequence();
      pending.add(lastAccepted, changes);
    }
  }

  /**
   * An empty target may be a member that has lost its data, and has formed a cluster of its own.
   */
  private void requireOneCluster() throws InterruptedException {
    Optional<String> split = ClusterSplit.find(config, Duration.ofSeconds(1));
    if (split.isPresent()) {
      throw new RsmException(
          "The sink does not fill an empty target, because " + split.get(), true, null);
    }
    isOneCluster = true;
  }

  /**
   * If the entry belongs to another history, the entries before it are applied, and the sink stops.
   */
  private void checkHistory(Entry entry) throws InterruptedException {
    try {
      history.moveTo(writer.checkpoint(), writer.generation());
      history.add(entry);
    } catch (DivergedException e) {
      if (lastAccepted <= applied) {
        throw stop(e);
      }
      flush();
      checkHistory(entry);
    }
  }

  private RsmException stop(DivergedException cause) throws InterruptedException {
    if (history.stop(writer.checkpoint())) {
      return RsmException.fatal(cause.getMessage());
    }
    readCheckpoint();
    return new UnansweredException("another replica has moved the checkpoint to entry " + applied);
  }

  /**
   * A heartbeat proves nothing during a snapshot that follows a gap, because the target still lacks
   * earlier writes. One read is enough for a batch, which never spans a snapshot chunk.
   */
  private boolean acceptsHeartbeat() throws InterruptedException {
    return pending.changes().leases().hasFact(SourceFact.TIME) || !isIncomplete();
  }

  @Override
  public boolean isIncomplete() throws InterruptedException {
    ByteString state = target.get("reading the state of the copy", stateKey, 0).getValue();
    return PartialEntry.State.of(state) == PartialEntry.State.INCOMPLETE;
  }

  /** Returns whether the changes can join the pending batch. */
  private boolean fits(ChangeSet changes) throws InterruptedException {
    return lastAccepted <= applied
        || (lastAccepted - applied < MAX_BATCH_ENTRIES && writer.fits(pending.changes(), changes));
  }

  /** Returns the changes that the entry causes in the target. */
  private ChangeSet changesOf(Entry entry) throws InterruptedException {
    EtcdRevision revision = decode(entry);
    // In two-way replication, an echo reports which of this cluster's writes the other side has
    // applied.
    String author = Echo.author(entry);
    if (author != null) {
      // The resolver reads these keys from the target, so pending changes to them must be written
      // first.
      Set<ByteString> keys = pending.changes().keys();
      if (revision.operations().stream().anyMatch(each -> keys.contains(each.key()))) {
        flush();
      }
      revision = conflictResolver.operationsToReapply(entry.sequence(), author, revision);
    }
    try {
      return decoder.changes(entry, revision);
    } catch (RsmException e) {
      flush();
      throw e;
    }
  }

  /**
   * Applies a snapshot chunk immediately. Chunks are not batched, because they are compared with
   * the target.
   */
  private void applyChunk(Entry entry) throws InterruptedException {
    if (entry.sequence() <= applied) {
      return;
    }
    try {
      LeaseChanges metadata = new LeaseChanges();
      LeaseHeaders.addNotes(entry, metadata);
      SnapshotChunk chunk = EntryDecoder.chunk(entry);
      revisions.onChunk(chunk);
      checkHistory(entry);
      Timer deadline = Timer.start(SLICE);
      switch (chunks.apply(entry.sequence(), entry.isStart(), chunk, metadata, applied, deadline)) {
        case APPLIED -> updateApplied(entry.sequence(), entry.sequence());
        case CHECKPOINT_MOVED ->
            updateApplied(SinkCheckpoint.sequence(writer.checkpoint()), applied);
        case UNFINISHED ->
            throw new UnansweredException("still applying entry " + entry.sequence());
      }
      idleTimer.wroteWithChanges();
    } catch (DivergedException e) {
      throw stop(e);
    } catch (IllegalArgumentException e) {
      throw new RsmException("entry %s: %s".formatted(entry.sequence(), e.getMessage()), false, e);
    }
  }

  /**
   * Decodes an entry. If it is invalid, the entries before it are applied before the exception is
   * thrown.
   */
  private EtcdRevision decode(Entry entry) throws InterruptedException {
    try {
      return decoder.revision(entry);
    } catch (RsmException e) {
      flush();
      throw e;
    }
  }

  @Override
  public void flush() throws InterruptedException {
    flush(false);
  }

  /**
   * Writes the pending entries.
   *
   * @param keyRepeats whether the batch ends only because the next entry changes one of its keys
   */
  private void flush(boolean keyRepeats) throws InterruptedException {
    Timer deadline = Timer.start(SLICE);
    while (lastAccepted > applied) {
      long start = System.nanoTime();
      boolean hasChanges = pending.changes().size() > 0;
      Outcome outcome;
      try {
        outcome = revisions.writeNext(pending, lastAccepted);
      } catch (DivergedException e) {
        throw stop(e);
      }
      mergePolicy.onTransaction(keyRepeats, start, System.nanoTime());
      if (hasChanges) {
        idleTimer.wroteWithChanges();
      } else {
        idleTimer.restart();
      }
      switch (outcome) {
        case WRITTEN -> {
          writtenProgress = progress();
          updateApplied(SinkCheckpoint.sequence(writer.checkpoint()), lastAccepted);
        }
        case MOVED -> onMoved();
        case REFUSED -> {} // The next check finds the foreign write, or the next request is
          // smaller.
      }
      if (revisions.isInSteps() && lastAccepted > applied && deadline.isExpired()) {
        throw new UnansweredException("still applying entry " + (applied + 1) + " in steps");
      }
    }
  }

  /** Leaves an entry to the applier that has begun its steps, instead of competing for each one. */
  private void onMoved() throws InterruptedException {
    updateApplied(SinkCheckpoint.sequence(writer.checkpoint()), applied);
    if (lastAccepted > applied && revisions.isPartial()) {
      overtaken = true;
      yieldedSequence = applied + 1;
      throw new UnansweredException(
          "another replica applies entry " + yieldedSequence + " in steps");
    }
  }

  /**
   * Flushes the pending entries if they change anything. Entries without changes only advance the
   * checkpoint, so they wait for the next change, or are flushed after a delay. It also refreshes
   * the checkpoint, deletes stale lease records and updates the readiness metrics.
   */
  @Override
  public void keepUp() throws InterruptedException {
    if (!pending.changes().isEmpty()) {
      flush();
    } else if (lastAccepted > applied
        && (lastAccepted - applied >= MAX_EMPTY_ENTRIES || idleTimer.due(System.nanoTime()))) {
      flush();
      idleTimer.wroteWithoutChanges();
    } else if (applied == UNKNOWN || nextRefresh.isExpired()) {
      readCheckpoint();
    }
    if (!hasReadLeases && applied > 0) {
      writer.leases(); // Loads the lease records, which an idle sink needs for its metrics.
      hasReadLeases = true;
    }
    deleteStaleLeases();
    readiness.update(
        writer.cachedLeases(), applied(), writer.revision(), rewriter.supersededBytes());
  }

  @Override
  public void rewriteOldKeys() throws InterruptedException {
    if (link.isKnown() && applied > 0 && !isApplying) {
      long writtenAt = progress();
      if (rewriter.runSlice(applied, link.baseRevision())) {
        overtaken = true;
      }
      if (progress() != writtenAt) {
        updateApplied(SinkCheckpoint.sequence(writer.checkpoint()), position());
      }
    }
  }

  /** See {@link SinkRewriter.Applier#settle}. */
  private boolean settle() throws InterruptedException {
    if (overtaken || SinkCheckpoint.sequence(writer.checkpoint()) != applied) {
      return false;
    }
    flush();
    return !overtaken && !isIncomplete();
  }

  /** Deletes the lease records that earlier transactions had no room for. */
  private void deleteStaleLeases() throws InterruptedException {
    Timer deadline = Timer.start(CLEANUP);
    ChangeSet none = new ChangeSet();
    while (writer.hasStaleLeases() && applied > 0 && !deadline.isExpired()) {
      if (revisions.isPartial()) {
        return; // The next step would have to begin the entry again.
      }
      foreignKeys.refresh();
      String what = "deleting stale lease records";
      try {
        if (foreignKeys.tryWrite(what, writer.checkpoint().getValue(), none, List.of(), List.of())
            != Outcome.WRITTEN) {
          updateApplied(SinkCheckpoint.sequence(writer.checkpoint()), applied);
        }
      } catch (TooLargeException e) {
        if (!e.mayFitNow()) {
          throw e.fatal();
        }
      }
    }
  }

  @Override
  public StandbyHealth health() {
    return readiness.health();
  }

  @Override
  public void refresh() throws InterruptedException {
    readCheckpoint();
    overtaken = false;
  }

  @Override
  public boolean wasOvertaken() {
    boolean result = overtaken;
    overtaken = false;
    return result;
  }

  @Override
  public boolean wroteLast() {
    return writtenProgress == progress();
  }

  @Override
  public long progress() {
    return writer.checkpoint().getModRevision();
  }

  @Override
  public long yieldedSequence() {
    return yieldedSequence;
  }

  private void readCheckpoint() throws InterruptedException {
    updateApplied(SinkCheckpoint.sequence(writer.readCheckpoint()), position());
  }

  /**
   * Adopts the sequence number in the target's checkpoint, and drops the pending entries that it
   * covers.
   *
   * @param expected the highest sequence number that this applier can have written itself
   * @throws SetBackException if the checkpoint has moved backwards
   */
  private void updateApplied(long stored, long expected) {
    boolean exists = writer.checkpoint().getVersion() > 0;
    if (stored < applied || (hasCheckpoint && !exists)) {
      throw setBack(target, checkpoint, stored, applied);
    }
    if (applied != UNKNOWN && stored > expected) {
      LOG.debug("etcd {}: another applier has reached entry {} of {}", target, stored, checkpoint);
      overtaken = true;
    }
    nextRefresh.reset();
    applied = stored;
    hasCheckpoint = exists;
    pending.dropUpTo(stored);
  }

  static SetBackException setBack(KvClient target, SinkCheckpoint key, long stored, long applied) {
    return new SetBackException(
        "etcd %s: key %s says that entry %s was applied last, but it was entry %s: the cluster was"
                .formatted(target, key, stored, applied)
            + " restored or recreated, or another client changed the key; restart the task to"
            + " resume from there");
  }

  @Override
  public void close() {
    readiness.close();
    writer.close();
    target.close();
  }
}
