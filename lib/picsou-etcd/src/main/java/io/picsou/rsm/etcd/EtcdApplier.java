package io.picsou.rsm.etcd;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.etcd.internal.apply.BackupAdoption;
import io.picsou.rsm.etcd.internal.apply.EntryDecoder;
import io.picsou.rsm.etcd.internal.apply.PendingEntries;
import io.picsou.rsm.etcd.internal.apply.SinkReadiness;
import io.picsou.rsm.etcd.internal.apply.SnapshotChunkApplier;
import io.picsou.rsm.etcd.internal.apply.SnapshotGuard;
import io.picsou.rsm.etcd.internal.conflict.Echo;
import io.picsou.rsm.etcd.internal.conflict.ForeignKeyGuard;
import io.picsou.rsm.etcd.internal.conflict.TwoWayConflictResolver;
import io.picsou.rsm.etcd.internal.lease.LeaseChanges;
import io.picsou.rsm.etcd.internal.lease.LeaseHeaders;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter.Outcome;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies entries whose payloads are {@link EtcdRevision}s to an etcd cluster, exactly once: every
 * transaction also moves the applied sequence, under a key of its own, and only if that is where it
 * was thought to be. Each revision is applied whole; consecutive ones share a transaction where
 * they can.
 */
public final class EtcdApplier implements StandbyApplier.Shared {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdApplier.class);

  /** How old the last answer may be before the target is asked whether it still has everything. */
  private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();

  /** Revisions that change nothing take no room, but so many of them are worth a transaction. */
  private static final int MOST_ENTRIES = 5_000;

  /** A promotion learns the source's revision from the checkpoint, so it must not be too old. */
  private static final int MAX_IDLE_ENTRIES = 1_000;

  private static final long CLEANUP_NANOS = Duration.ofMillis(500).toNanos();

  private static final long UNKNOWN = -1;

  private final EtcdRequests target;
  private final SinkCheckpoint mark;

  /** Whether it tells about whichever log has got furthest. */
  private final boolean isOfAny;

  private final EntryDecoder revisions;
  private final int txnOps;
  private final PendingEntries waiting;
  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreign;
  private final BackupAdoption backup;
  private final SnapshotChunkApplier parts;
  private final TwoWayConflictResolver echoes;
  private final SinkReadiness readiness;
  private final IdlePace idle = new IdlePace(Duration.ofSeconds(1), Duration.ofHours(1));
  private long applied = UNKNOWN;
  private long answeredNanos;
  private boolean overtaken;
  private boolean hasReadLeases;

  /** The last entry that was taken. */
  private long last = UNKNOWN;

  private EtcdApplier(EtcdConfig config, String rsmId, Duration patience) {
    this.target = new EtcdRequests(config, patience);
    this.mark = SinkCheckpoint.of(config.appliedPrefix(), rsmId);
    this.isOfAny = rsmId.isEmpty();
    ReservedKeys reserved = ReservedKeys.of(config.appliedPrefix());
    this.revisions = new EntryDecoder(target, reserved);
    this.txnOps = config.number(EtcdConfig.TXN_OPS);
    int txnBytes = config.number(EtcdConfig.TXN_BYTES);
    this.waiting = new PendingEntries(txnBytes);
    KeyIntervals scope = KeyIntervals.ALL.without(reserved.prefixes());
    SinkKeys sinkKeys = new SinkKeys(config.appliedPrefix(), rsmId);
    this.writer =
        new CheckpointedWriter(target, config, mark.key(), sinkKeys.scanned(), scope, patience);
    this.backup = new BackupAdoption(writer, sinkKeys, scope);
    this.foreign = new ForeignKeyGuard(config, target, writer, mark, rsmId, scope);
    SnapshotGuard guard = new SnapshotGuard(config, target, writer, mark, foreign);
    this.parts = new SnapshotChunkApplier(config, writer, foreign, guard, reserved, sinkKeys);
    this.echoes = new TwoWayConflictResolver(target, mark, rsmId, txnOps, txnBytes);
    this.readiness = new SinkReadiness(config, rsmId);
  }

  /**
   * Opens an applier and reads the applied sequence.
   *
   * @param rsmId the replicated state machine whose log is applied; names the key of the sequence
   * @throws RsmException if etcd cannot be read within {@code etcd.unreachable.timeout.ms}
   */
  public static EtcdApplier open(EtcdConfig config, String rsmId) throws InterruptedException {
    // A silent member counts as failed after the request's timeout, and from then on as away.
    Duration patience =
        config
            .duration(EtcdConfig.REQUEST_TIMEOUT)
            .plus(config.duration(EtcdConfig.UNREACHABLE_TIMEOUT));
    EtcdApplier applier = new EtcdApplier(config, rsmId, patience);
    try {
      applier.ask();
      return applier;
    } catch (RsmException | InterruptedException e) {
      applier.close();
      throw e;
    }
  }

  /**
   * Makes an applier that has not spoken to etcd yet, for callers that must not wait for long.
   * Until a call of {@link #keepUp} has succeeded, {@link #applied} is 0.
   *
   * @param rsmId as for {@link #open}; if empty, {@link #applied} is that of the log that has got
   *     furthest, and nothing can be applied
   * @param patience how long one call waits for etcd before it throws a retriable exception; the
   *     same call again goes on waiting, without a limit
   */
  public static EtcdApplier prepare(EtcdConfig config, String rsmId, Duration patience) {
    return new EtcdApplier(config, rsmId, patience);
  }

  @Override
  public long applied() {
    return Math.max(0, applied);
  }

  @Override
  public void apply(Frame run) throws InterruptedException {
    if (applied == UNKNOWN) {
      ask();
    }
    for (Entry entry : run.entries()) {
      if (entry.sequence() > position()) {
        accept(entry);
      }
    }
  }

  /** The last sequence that is applied or waits. */
  private long position() {
    return Math.max(applied(), last);
  }

  private void accept(Entry entry) throws InterruptedException {
    boolean part = SnapshotPart.isPart(entry.payload());
    if (entry.sequence() != position() + 1 && !(part && entry.isStart())) {
      throw RsmException.fatal(
          "entry %d came where entry %d belongs: it cannot be applied to etcd %s"
              .formatted(entry.sequence(), position() + 1, target));
    }
    if (part) {
      flush();
      acceptPart(entry);
      return;
    }
    if (entry.sequence() == 1 && backup.adoptKeys(entry)) {
      ask();
    }
    ChangeSet changes = changes(entry);
    if (!fits(changes)) {
      flush();
    }
    // Another applier of this log may have got further.
    if (entry.sequence() > applied) {
      last = entry.sequence();
      waiting.add(last, changes);
    }
  }

  /** Whether an entry can share a transaction with those that wait. */
  private boolean fits(ChangeSet changes) {
    return last <= applied
        || (last - applied < MOST_ENTRIES && waiting.fits(changes, writer.batchSize()));
  }

  /** What an entry changes here. */
  private ChangeSet changes(Entry entry) throws InterruptedException {
    EtcdRevision revision = decode(entry);
    String author = Echo.author(entry);
    if (author != null) {
      Set<ByteString> keys = waiting.changes().keys();
      if (revision.operations().stream().anyMatch(each -> keys.contains(each.key()))) {
        flush();
      }
      revision = echoes.toRepeat(entry.sequence(), author, revision);
    }
    try {
      return revisions.changes(entry, revision);
    } catch (RsmException e) {
      flush();
      throw e;
    }
  }

  /** Applies a part of a snapshot at once, for it has to be compared with the target. */
  private void acceptPart(Entry entry) throws InterruptedException {
    if (entry.sequence() <= applied) {
      return;
    }
    try {
      LeaseChanges notes = new LeaseChanges();
      LeaseHeaders.addNotes(entry, notes);
      long now =
          parts.apply(entry.sequence(), entry.isStart(), EntryDecoder.chunk(entry), notes, applied);
      settle(now, parts.completed() ? entry.sequence() : applied);
      idle.wroteChange();
    } catch (IllegalArgumentException e) {
      throw new RsmException("entry %d: %s".formatted(entry.sequence(), e.getMessage()), false, e);
    }
  }

  /** The entries before a bad one are applied. */
  private EtcdRevision decode(Entry entry) throws InterruptedException {
    try {
      return revisions.of(entry);
    } catch (RsmException e) {
      flush();
      throw e;
    }
  }

  @Override
  public void flush() throws InterruptedException {
    while (last > applied) {
      String what = "the transaction of entries " + (applied() + 1) + "-" + last;
      ChangeSet changes = waiting.changes();
      Outcome outcome = foreign.check(changes) ? write(what, changes) : Outcome.MOVED;
      if (!changes.isEmpty()) {
        idle.wroteChange();
      }
      switch (outcome) {
        case WRITTEN -> {
          foreign.saved();
          settle(last, last);
        }
        case MOVED -> settle(SinkCheckpoint.sequence(writer.mark()), applied);
        case REFUSED -> {} // the next check finds what others have written
      }
    }
  }

  private Outcome write(String what, ChangeSet changes) throws InterruptedException {
    try {
      return writer.write(
          what, SinkCheckpoint.text(last), changes, foreign.unchanged(changes), foreign.save());
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "%s has more operations than %s=%d allows; raise it and the target's --max-txn-ops"
              .formatted(what, EtcdConfig.TXN_OPS, txnOps),
          false,
          e);
    }
  }

  /**
   * Writes the entries that change something. Those that do not go along with the next one that
   * does, or are written by themselves after a while.
   */
  @Override
  public void keepUp() throws InterruptedException {
    if (!waiting.changes().isEmpty()) {
      flush();
    } else if (last > applied
        && (last - applied >= MAX_IDLE_ENTRIES || idle.due(System.nanoTime()))) {
      flush();
      idle.wroteAlone();
    } else if (applied == UNKNOWN || System.nanoTime() - answeredNanos >= CHECK_NANOS) {
      ask();
    }
    if (!hasReadLeases && applied > 0 && !isOfAny) {
      writer.leases(); // for the metrics of a sink that has nothing to write
      hasReadLeases = true;
    }
    deleteStaleLeases();
    readiness.update(writer.knownLeases(), applied(), writer.revision());
  }

  /** Deletes the lease records that earlier transactions had no room for. */
  private void deleteStaleLeases() throws InterruptedException {
    long end = System.nanoTime() + CLEANUP_NANOS;
    ChangeSet none = new ChangeSet();
    while (writer.hasStaleLeases() && applied > 0 && System.nanoTime() - end < 0) {
      foreign.look();
      String what = "deleting stale lease records";
      if (writer.write(what, writer.mark().getValue(), none, List.of(), foreign.save())
          == Outcome.WRITTEN) {
        foreign.saved();
      } else {
        settle(SinkCheckpoint.sequence(writer.mark()), applied);
      }
    }
  }

  /**
   * By how many revisions the source is ahead of the target's own revision. Like the two sizes, it
   * is 0 while it is unknown or another applier writes, and any thread may read it.
   */
  public long revisionGap() {
    return readiness.health().revisionGap();
  }

  /** The bytes in use in the target's database. */
  public long targetDatabaseBytes() {
    return readiness.health().targetDatabaseBytes();
  }

  /** The size of the source's database, at least 16 MiB. */
  public long sourceDatabaseBytes() {
    return readiness.health().sourceDatabaseBytes();
  }

  @Override
  public void refresh() throws InterruptedException {
    ask();
    overtaken = false;
  }

  @Override
  public boolean wasOvertaken() {
    boolean was = overtaken;
    overtaken = false;
    return was;
  }

  private void ask() throws InterruptedException {
    settle(isOfAny ? mark.furthest(target) : SinkCheckpoint.sequence(writer.read()), position());
  }

  /**
   * Takes over what the target says is applied.
   *
   * @param expected what it says if nobody else is at work
   */
  private void settle(long now, long expected) {
    if (now < applied) {
      throw new SetBackException(
          "etcd %s: key %s says that entry %d was applied last, but it was entry %d: the cluster was"
                  .formatted(target, mark, now, applied)
              + " restored or recreated, or another client changed the key; restart the task to"
              + " resume from there");
    }
    if (applied != UNKNOWN && now > expected) {
      LOG.debug("etcd {}: another applier has reached entry {} of {}", target, now, mark);
      overtaken = true;
    }
    answeredNanos = System.nanoTime();
    applied = now;
    waiting.dropUpTo(now);
  }

  @Override
  public void close() {
    readiness.close();
    writer.close();
    target.close();
  }
}
