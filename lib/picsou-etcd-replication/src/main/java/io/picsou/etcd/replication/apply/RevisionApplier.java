package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.apply.EntrySteps.Step;
import io.picsou.etcd.replication.apply.PendingEntries.Batch;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.PartialEntry;
import io.picsou.etcd.replication.records.PartialEntry.State;
import io.picsou.etcd.replication.records.PartialEntry.Stored;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.TooLargeException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes pending entries to the target, in transactions that the target accepts.
 *
 * <p>A batch that the target refuses as too large is cut between its entries. Only an entry that it
 * refuses on its own is applied in <em>steps</em>. Each step is an ordinary transaction of the
 * {@link CheckpointedWriter}, so fences, foreign keys and lease records are handled as always:
 *
 * <pre>
 *                      checkpoint   state key     {@link PartialEntry}
 *   before entry N     N - 1        S             absent
 *   after a step       N - 1        incomplete    entry N, the changes that are done, S
 *   after the last     N            S             absent
 * </pre>
 *
 * <p>Any applier resumes from what the target has stored. After a retriable exception, the caller
 * repeats the call. Not thread-safe.
 */
public final class RevisionApplier {
  private static final Logger LOG = LoggerFactory.getLogger(RevisionApplier.class);

  private final EtcdCaller target;
  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreignKeys;
  private final SinkKeys keys;
  private final AdaptiveCount batchEntries = new AdaptiveCount();
  private final AdaptiveCount stepChanges = new AdaptiveCount();

  /** The target's record of a partial entry, or null until it is read. */
  private Stored stored;

  /** The {@link CheckpointedWriter#generation} in which that record was read. */
  private long generation;

  /** The last entry that the target has refused on its own, or 0. */
  private long refusedSequence;

  /** The entry that is being applied in steps, or null. */
  private EntrySteps steps;

  /** How far this applier has got with these steps, or null until that is read from the target. */
  private PartialEntry progress;

  private Phase phase = Phase.ORDINARY;

  /** Whether a snapshot is under way, and no entry has changed a key since its last chunk. */
  private boolean followsChunk;

  /** How the next change is written. */
  private enum Phase {
    ORDINARY,
    /** The change leaves no room for the sink's own keys, so it needs a transaction of its own. */
    VALUE_ALONE,
    /** The target has the value of that change, and still lacks its lease record. */
    LEASE_ALONE
  }

  public RevisionApplier(
      EtcdCaller target, CheckpointedWriter writer, ForeignKeyGuard foreignKeys, SinkKeys keys) {
    this.target = target;
    this.writer = writer;
    this.foreignKeys = foreignKeys;
    this.keys = keys;
  }

  /** Returns whether the target has only a part of the entry after its checkpoint. */
  public boolean isPartial() throws InterruptedException {
    return stored().isPartialAfter(SinkCheckpoint.sequence(writer.checkpoint()));
  }

  /** Returns whether this applier has begun steps, and has not finished them. */
  public boolean isInSteps() {
    return steps != null;
  }

  /** Discards the cached state, because a snapshot chunk may have superseded the record. */
  public void onChunk(SnapshotChunk chunk) {
    followsChunk = !chunk.isLast();
    if (!Stored.ABSENT.equals(stored)) {
      stored = null;
    }
    steps = null;
    progress = null;
  }

  private Stored stored() throws InterruptedException {
    if (stored == null || generation != writer.generation()) {
      progress = null;
      stored = PartialEntry.read(target, keys, 0);
      generation = writer.generation();
    }
    return stored;
  }

  /**
   * Sends the next transaction for the pending entries. The writer's checkpoint then shows which of
   * them are complete.
   *
   * @param last the sequence number of the last pending entry
   * @return {@link Outcome#REFUSED} also if the transaction was too large. The next one is smaller
   * @throws io.picsou.rsm.RsmException if a single key is too large for the target, or a foreign
   *     key is in the way
   */
  public Outcome writeNext(PendingEntries pending, long last) throws InterruptedException {
    PartialEntry begun = stored().entry();
    long first = pending.firstSequence();
    if (first != 0 && (first == refusedSequence || (begun != null && begun.sequence() == first))) {
      return writeStep(first, pending.firstChanges());
    }
    steps = null;
    Batch batch = pending.batch(last, batchEntries.limit(), writer.maxBatchKeys());
    long applied = SinkCheckpoint.sequence(writer.checkpoint());
    String what = "the transaction of entries " + (applied + 1) + "-" + batch.last();
    try {
      Outcome outcome = complete(what, batch.last(), batch.changes());
      if (outcome == Outcome.WRITTEN) {
        batchEntries.onWritten();
      }
      return outcome;
    } catch (TooLargeException e) {
      if (batch.entries() > 1) {
        batchEntries.onRefused(batch.entries());
      } else if (!e.mayFitNow()) {
        if (first == 0) {
          throw e.fatal();
        }
        refusedSequence = first;
      }
      return Outcome.REFUSED;
    }
  }

  /** Writes the changes that complete an entry, and removes a record that is then obsolete. */
  private Outcome complete(String what, long sequence, ChangeSet changes)
      throws InterruptedException, TooLargeException {
    List<RequestOp> removal = new ArrayList<>();
    if (stored.writtenAt() > 0 && !stored.isPartialAfter(sequence)) {
      removal.add(Requests.delete(keys.partial()));
      if (stored.entry() != null) {
        ByteString state = stored.entry().state().value();
        removal.add(Requests.putOrDelete(keys.state(), state.isEmpty() ? null : state));
      }
    }
    List<RequestOp> records = new ArrayList<>(removal);
    followsChunk &= changes.size() == 0;
    if (followsChunk && !changes.leases().hasFact(SourceFact.TIME)) {
      // The TTLs of a chunk's leases follow it in an entry of their own.
      records.add(Requests.put(keys.unchanged(), ByteString.copyFromUtf8("v1")));
    }
    Outcome outcome = write(what, sequence, changes, records);
    if (outcome == Outcome.WRITTEN) {
      stored = removal.isEmpty() ? stored : Stored.ABSENT;
      steps = null;
    }
    return outcome;
  }

  private Outcome write(String what, long sequence, ChangeSet changes, List<RequestOp> records)
      throws InterruptedException, TooLargeException {
    // The check returns false if it finds that another applier has moved the checkpoint.
    if (!foreignKeys.check(changes)) {
      return Outcome.MOVED;
    }
    return foreignKeys.tryWrite(
        what, SinkCheckpoint.encode(sequence), changes, foreignKeys.conditions(changes), records);
  }

  private Outcome writeStep(long sequence, ChangeSet all) throws InterruptedException {
    if (steps == null || steps.sequence() != sequence) {
      begin(new EntrySteps(sequence, all));
    }
    if (progress == null) {
      progress = readProgress();
      phase = Phase.ORDINARY;
    }
    int maxChanges =
        phase == Phase.ORDINARY ? Math.min(stepChanges.limit(), writer.maxBatchKeys()) : 1;
    Step step = steps.from(progress.done(), maxChanges, writer.maxStepBytes());
    int count = step.end() - progress.done();
    try {
      return switch (phase) {
        case ORDINARY -> advance(step.changes(), step.end());
        case VALUE_ALONE -> writeValue(step.changes());
        case LEASE_ALONE -> advance(step.changes().withoutValues(), step.end());
      };
    } catch (TooLargeException e) {
      if (count > 1) {
        stepChanges.onRefused(count);
      } else if (!e.mayFitNow()) {
        if (phase != Phase.ORDINARY || step.changes().size() == 0) {
          throw e.fatal();
        }
        phase = Phase.VALUE_ALONE;
      }
      return Outcome.REFUSED;
    }
  }

  /** Fails before the first step if the entry can never be finished, so the copy stays complete. */
  private void begin(EntrySteps entry) throws InterruptedException {
    ChangeSet largest = entry.largest();
    if (largest.size() > 0) {
      writer.requireFitsAlone(
          describe(entry.sequence(), largest),
          SinkCheckpoint.encode(entry.sequence()),
          largest,
          foreignKeys.conditions(largest));
    }
    LOG.info(
        "Entry {} is too large for one request to etcd {}; applying its {} changes in steps",
        entry.sequence(),
        target,
        entry.size());
    steps = entry;
    progress = null;
  }

  /** Names a single change in error messages. */
  static String describe(long sequence, ChangeSet change) {
    return "the key %s of entry %s".formatted(KeyText.someOf(change.keys()), sequence);
  }

  /** The stored count holds only while nobody has written the checkpoint without the record. */
  private PartialEntry readProgress() throws InterruptedException {
    PartialEntry begun = stored.entry();
    if (begun == null) {
      ByteString state = target.get("reading the state of the copy", keys.state(), 0).getValue();
      return new PartialEntry(steps.sequence(), 0, steps.digest(), State.of(state));
    }
    boolean resumes =
        begun.sequence() == steps.sequence()
            && begun.digest() == steps.digest()
            && stored.writtenAt() == writer.checkpoint().getModRevision();
    return new PartialEntry(
        steps.sequence(), resumes ? begun.done() : 0, steps.digest(), begun.state());
  }

  private Outcome advance(ChangeSet changes, int end)
      throws InterruptedException, TooLargeException {
    String what = "a step of entry " + steps.sequence();
    Outcome outcome =
        end == steps.size()
            ? complete(what, steps.sequence(), changes)
            : writePartial(what, changes, end);
    if (outcome == Outcome.WRITTEN) {
      stepChanges.onWritten();
      phase = Phase.ORDINARY;
    }
    return outcome;
  }

  /** Writes changes together with the record that the entry is partial. */
  private Outcome writePartial(String what, ChangeSet changes, int done)
      throws InterruptedException, TooLargeException {
    PartialEntry next =
        new PartialEntry(progress.sequence(), done, progress.digest(), progress.state());
    List<RequestOp> records =
        List.of(
            Requests.put(keys.state(), SinkKeys.INCOMPLETE),
            Requests.put(keys.partial(), ByteString.copyFromUtf8(next.toString())));
    Outcome outcome = write(what, next.sequence() - 1, changes, records);
    if (outcome == Outcome.WRITTEN) {
      // If the response was lost, the step may have been another applier's. The writer has then
      // begun a new generation, so the record is read again.
      progress = next;
      stored = new Stored(next, writer.checkpoint().getModRevision());
    }
    return outcome;
  }

  /** Writes the sink's own keys if they are out of date, and otherwise the value alone. */
  private Outcome writeValue(ChangeSet change) throws InterruptedException, TooLargeException {
    String what = describe(steps.sequence(), change);
    if (!foreignKeys.check(change)) {
      return Outcome.MOVED;
    }
    if (!progress.equals(stored.entry()) || !foreignKeys.isSaved()) {
      return writePartial(what, new ChangeSet(), progress.done());
    }
    Outcome outcome = writer.writeAlone(what, change, foreignKeys.conditions(change));
    if (outcome == Outcome.WRITTEN) {
      phase = Phase.LEASE_ALONE;
    }
    return outcome;
  }
}
