package io.picsou.rsm.etcd.internal.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.internal.conflict.ForeignKeyGuard;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.lease.LeaseChanges;
import io.picsou.rsm.etcd.internal.lease.LeaseLedger;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.records.SnapshotChunk;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.scan.MergeCursor;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter.Outcome;
import io.picsou.rsm.etcd.internal.write.TooLargeException;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies snapshot chunks: it compares the chunk's key interval with the target, and writes the
 * differences. A chunk can take several transactions, and only the last one advances the checkpoint
 * to its sequence number. After a retriable exception, repeating the call resumes the work. Not
 * thread-safe.
 */
public final class SnapshotChunkApplier {
  /** How long one call may work before it throws a retriable exception. */
  private static final long SLICE_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * A chunk that follows the previous one within this time is compared with the revision that the
   * writer saw last. This saves the round trip for reading the checkpoint.
   */
  private static final long FRESH_NANOS = Duration.ofMillis(250).toNanos();

  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreignKeys;
  private final SnapshotGuard guard;
  private final ReservedKeys reserved;
  private final ByteString stateKey;
  private final int maxBytes;
  private final AdaptiveCount txnChanges = new AdaptiveCount();
  private Attempt attempt;
  private boolean completed;
  private long completedNanos;

  /**
   * The sequence number of the last chunk that had to be retried because of a foreign write, or 0.
   */
  private long contendedSequence;

  public SnapshotChunkApplier(
      EtcdConfig config,
      CheckpointedWriter writer,
      ForeignKeyGuard foreignKeys,
      SnapshotGuard guard,
      ReservedKeys reserved,
      SinkKeys sinkKeys) {
    this.stateKey = sinkKeys.state();
    this.writer = writer;
    this.foreignKeys = foreignKeys;
    this.guard = guard;
    this.reserved = reserved;
    this.maxBytes = config.getInt(EtcdConfig.TXN_BYTES);
  }

  /** The progress of comparing one chunk with one revision of the target. */
  private final class Attempt {
    private final long sequence;
    private final KeyIntervals keys;
    private final long revision = writer.revision();
    private final MergeCursor comparison;
    private final LeaseChanges metadata;

    /** The first key that is not written yet. */
    private ByteString from = ByteString.EMPTY;

    /**
     * The exclusive end of the keys that the pending changes cover, or null at the end of the
     * chunk.
     */
    private ByteString next = ByteString.EMPTY;

    private ChangeSet changes = new ChangeSet();
    private boolean needsComparison = true;

    /** How many keys the comparison has put into the pending changes. */
    private int comparedChanges;

    /** Whether the pending change leaves no room for the sink's own keys in its transaction. */
    private boolean valueAlone;

    /** Whether those keys have been written ahead of that change. */
    private boolean prepared;

    /** Whether the target lacks entries before this chunk, which starts a snapshot. */
    private final boolean afterGap;

    private final boolean lastChunk;

    Attempt(long sequence, SnapshotChunk chunk, LeaseChanges metadata, boolean afterGap) {
      this.metadata = metadata;
      this.afterGap = afterGap;
      this.lastChunk = chunk.isLast();
      this.sequence = sequence;
      this.keys = chunk.keys().without(reserved.prefixes());
      List<Page.Item> items =
          chunk.items().stream().filter(each -> keys.contains(each.suffix())).toList();
      this.comparison =
          new MergeCursor(() -> new Page(items, true), writer.pages().at(revision, keys, false));
    }

    private void addDifference() {
      if (comparison.sourceValue() != null
          || !foreignKeys.mustKeep(comparison.suffix(), comparison.targetRevision())) {
        changes.set(
            comparison.suffix(), comparison.sourceValue(), KeyLease.of(comparison.sourceItem()));
      }
    }

    private int changeCount() {
      return Math.max(changes.size(), changes.leases().keys().size());
    }

    private boolean isFull() {
      return changes.bytes() >= Math.min(maxBytes, writer.maxStepBytes())
          || changeCount() >= txnChanges.limit()
          || (contendedSequence == sequence && changes.size() >= writer.maxBatchKeys());
    }

    /**
     * Returns the conditions that protect concurrent foreign writes. One condition on the whole
     * interval covers any number of changes, but it keeps failing while clients write their own
     * keys in that interval. After such a failure, each changed key gets its own condition.
     */
    private List<Compare> conditions(KeyIntervals compared) {
      return contendedSequence == sequence
          ? foreignKeys.conditions(changes)
          : writer.unchangedSince(compared, revision);
    }

    /** A promotion reads from the state key whether the target is a complete copy. */
    private List<RequestOp> bookkeeping(boolean endsChunk) {
      List<RequestOp> operations = new ArrayList<>(foreignKeys.saveOperations());
      if (lastChunk && endsChunk) {
        operations.add(Requests.put(stateKey, SinkKeys.COMPLETE));
      } else if (afterGap) {
        operations.add(Requests.put(stateKey, SinkKeys.INCOMPLETE));
      }
      return operations;
    }

    /** Compares the next keys, and writes their differences in one transaction. */
    Outcome step(long stored) throws InterruptedException {
      if (needsComparison) {
        foreignKeys.refresh();
        LeaseLedger ledger = writer.leases();
        next =
            comparison.compare(
                this::isFull,
                this::addDifference,
                () -> changes.reconcileLease(comparison.suffix(), comparison.sourceItem(), ledger));
        needsComparison = false;
        comparedChanges = changeCount();
      }
      if (foreignKeys.refresh()) {
        return Outcome.REFUSED;
      }
      if (!foreignKeys.check(changes)) {
        return Outcome.MOVED;
      }
      try {
        return valueAlone ? writeValue(stored) : writeChanges(stored);
      } catch (TooLargeException e) {
        return onTooLarge(e, stored);
      }
    }

    private Outcome onTooLarge(TooLargeException refusal, long stored) throws InterruptedException {
      if (comparedChanges > 1 || refusal.mayFitNow()) {
        txnChanges.onRefused(comparedChanges);
        return Outcome.REFUSED;
      }
      if (valueAlone || changes.size() == 0) {
        throw refusal.fatal();
      }
      valueAlone = true;
      return step(stored);
    }

    /** Writes the sink's own keys if they are out of date, and otherwise the value alone. */
    private Outcome writeValue(long stored) throws InterruptedException, TooLargeException {
      String what = "the key %s of entry %d".formatted(KeyText.someOf(changes.keys()), sequence);
      if (!prepared || !foreignKeys.saveOperations().isEmpty()) {
        ByteString unfinished = SinkCheckpoint.encode(unfinishedSequence(stored));
        Outcome outcome =
            writer.tryWrite(what, unfinished, new ChangeSet(), List.of(), bookkeeping(false));
        if (outcome == Outcome.WRITTEN) {
          foreignKeys.onSaved();
          prepared = true;
        }
        return outcome;
      }
      // The condition on the interval would fail on this write, so each key needs its own.
      contendedSequence = sequence;
      Outcome outcome = writer.writeAlone(what, changes, foreignKeys.conditions(changes));
      if (outcome == Outcome.WRITTEN) {
        changes = changes.withoutValues();
        valueAlone = false;
        prepared = false;
      }
      return outcome;
    }

    private Outcome writeChanges(long stored) throws InterruptedException, TooLargeException {
      KeyIntervals compared =
          keys.within(new KeyInterval(from, next == null ? ByteString.EMPTY : next));
      foreignKeys.adopt(compared);
      writer.sweepLeases(changes, compared);
      if (next == null) {
        changes.leases().addAll(metadata);
      }
      long checkpointSequence = next == null ? sequence : unfinishedSequence(stored);
      Outcome outcome =
          writer.tryWrite(
              "a snapshot chunk",
              SinkCheckpoint.encode(checkpointSequence),
              changes,
              conditions(compared),
              bookkeeping(next == null));
      if (outcome == Outcome.WRITTEN) {
        foreignKeys.onSaved();
        txnChanges.onWritten();
        from = next;
        changes = new ChangeSet();
        needsComparison = true;
      } else if (outcome == Outcome.REFUSED) {
        contendedSequence = sequence;
      }
      return outcome;
    }

    /**
     * Returns the checkpoint to write before the end of the chunk. It must exist even before the
     * first chunk is complete, or else the keys of an interrupted attempt would count as foreign.
     */
    private long unfinishedSequence(long stored) {
      return stored == 0 ? sequence - 1 : stored;
    }
  }

  /**
   * Applies a chunk.
   *
   * @param sequence the sequence number of its entry
   * @param start whether it is the first chunk of a snapshot
   * @param metadata the entry's metadata about the source
   * @param applied the last sequence number that the caller knows to be applied
   * @return the sequence number in the checkpoint. It is above {@code sequence} if another applier
   *     is ahead, and below {@code applied} if the target was restored.
   * @throws io.picsou.rsm.RsmException if the chunk would overwrite foreign keys
   */
  public long apply(
      long sequence, boolean start, SnapshotChunk chunk, LeaseChanges metadata, long applied)
      throws InterruptedException {
    long deadline = System.nanoTime() + SLICE_NANOS;
    while (true) {
      try {
        if (attempt == null || attempt.sequence != sequence) {
          attempt = null;
          boolean fresh = completed && !start && System.nanoTime() - completedNanos < FRESH_NANOS;
          completed = false;
          long stored =
              SinkCheckpoint.sequence(fresh ? writer.checkpoint() : writer.readCheckpoint());
          if (stored < applied || stored >= sequence) {
            return stored;
          }
          if (start && sequence > stored + 1) {
            guard.check(chunk.replicated().without(reserved.prefixes()));
          }
          attempt =
              new Attempt(
                  sequence, chunk, metadata, start && (stored == 0 || sequence > stored + 1));
        }
        long generation = writer.generation();
        Outcome outcome = attempt.step(SinkCheckpoint.sequence(writer.checkpoint()));
        if (outcome == Outcome.WRITTEN && attempt.from == null) {
          attempt = null;
          completed = true;
          completedNanos = System.nanoTime();
          return sequence;
        }
        // After a lost response, an unchanged sequence number does not show whose step it was.
        if (outcome != Outcome.WRITTEN || generation != writer.generation()) {
          attempt = null;
        }
      } catch (HistoryUnavailableException e) {
        // The target revision of this attempt was compacted. Start again at a newer one.
        attempt = null;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new UnansweredException("still applying entry " + sequence);
      }
    }
  }

  /**
   * Returns whether this applier completed the last chunk itself, as opposed to another applier.
   */
  public boolean completed() {
    return completed;
  }
}
