package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.lease.LeaseChanges;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.RangeDiff;
import io.picsou.etcd.replication.write.TooLargeException;
import java.time.Duration;
import java.util.List;

/**
 * Applies snapshot chunks: it compares the chunk's key interval with the target, and writes the
 * differences. A chunk can take several transactions. An <em>attempt</em> compares it with one
 * revision of the target, and moves through these states, with one transaction in each step:
 *
 * <pre>
 *   state             event                                  next state
 *   COMPARE           the next differences are collected     WRITE_CHANGES
 *   WRITE_CHANGES     written, and keys remain               COMPARE
 *   WRITE_CHANGES     written up to the end of the chunk     FINISHED
 *   WRITE_CHANGES     a single change is too large           WRITE_SINK_KEYS
 *   WRITE_SINK_KEYS   written                                WRITE_VALUE
 *   WRITE_VALUE       written                                WRITE_CHANGES
 * </pre>
 *
 * <p>Only the transaction that leads to {@code FINISHED} advances the checkpoint to the chunk's
 * sequence number. An attempt is discarded if a transaction is refused, if another applier has
 * written, or if its revision is compacted. The next attempt compares the chunk from its first key,
 * which is safe because keys that are already equal cause no change. A retriable exception keeps
 * the attempt and its state, so repeating the call resumes the work. Not thread-safe.
 */
public final class SnapshotChunkApplier {
  /** How a call of {@link #apply} has ended. */
  public enum Result {
    /** This applier has finished the chunk, and the checkpoint has its sequence number. */
    APPLIED,
    /** The deadline has passed. The caller repeats the call. */
    UNFINISHED,
    /**
     * The chunk is not due, as the writer's checkpoint shows: another applier has finished it, or
     * the target was restored to an earlier entry.
     */
    CHECKPOINT_MOVED
  }

  private enum State {
    /** The keys before {@code from} are written, and the next differences are being collected. */
    COMPARE,
    /** The pending changes are all that the keys from {@code from} to {@code end} still need. */
    WRITE_CHANGES,
    /** The one pending change leaves no room for the sink's own keys, so those go ahead of it. */
    WRITE_SINK_KEYS,
    /** The checkpoint exists, and the value is next. Its lease record stays pending. */
    WRITE_VALUE,
    FINISHED
  }

  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreignKeys;
  private final SnapshotGuard guard;
  private final ReservedKeys reserved;
  private final ByteString stateKey;
  private final RequestOp recordUnchanged;
  private final int maxBytes;
  private final AdaptiveCount txnChanges = new AdaptiveCount();

  /** The attempt in progress, or null if there is none. */
  private Attempt attempt;

  /**
   * A chunk that follows the previous one within this time is compared with the revision that the
   * writer saw last. This saves the round trip for reading the checkpoint.
   */
  private final Timer freshness = Timer.expired(Duration.ofMillis(250));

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
    this.recordUnchanged = Requests.put(sinkKeys.unchanged(), ByteString.copyFromUtf8("v1"));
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
    private final RangeDiff diff;
    private final LeaseChanges metadata;

    private State state = State.COMPARE;

    /** The first key that is not written yet. */
    private ByteString from = ByteString.EMPTY;

    /** The exclusive end of the keys that the pending changes cover; empty for the chunk's end. */
    private ByteString end = ByteString.EMPTY;

    private ChangeSet changes = new ChangeSet();

    /** How many keys the comparison has put into the pending changes. */
    private int comparedChanges;

    /** Whether the target lacks entries before this chunk, which starts a snapshot. */
    private final boolean afterGap;

    private final boolean lastChunk;

    /**
     * Whether the chunk is as small as those of a paced snapshot, which keep coming without any
     * client.
     */
    private final boolean isSmall;

    Attempt(long sequence, SnapshotChunk chunk, LeaseChanges metadata, boolean afterGap) {
      this.metadata = metadata;
      this.afterGap = afterGap;
      this.lastChunk = chunk.isLast();
      this.isSmall =
          chunk.items().size() == 1 || chunk.dataBytes() <= SnapshotSpeed.PACED.chunkBytes();
      this.sequence = sequence;
      this.keys = chunk.keys().without(reserved.prefixes());
      List<Page.Item> items =
          chunk.items().stream().filter(each -> keys.contains(each.suffix())).toList();
      MergeCursor cursor =
          new MergeCursor(() -> new Page(items, true), writer.pages().at(revision, keys, false));
      // A log carries the TTLs of leases in entries of their own.
      this.diff = new RangeDiff(cursor, ByteString.EMPTY, foreignKeys::mustKeep, id -> 0);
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
    private List<RequestOp> stateOperations(boolean endsChunk) {
      if (lastChunk && endsChunk) {
        return List.of(Requests.put(stateKey, SinkKeys.COMPLETE));
      }
      if (afterGap) {
        return List.of(Requests.put(stateKey, SinkKeys.INCOMPLETE));
      }
      return isSmall ? List.of(recordUnchanged) : List.of();
    }

    /** Sends the next transaction. Any outcome other than {@code WRITTEN} ends the attempt. */
    Outcome step(long stored) throws InterruptedException {
      if (state == State.COMPARE) {
        compare();
      }
      if (foreignKeys.refresh()) {
        return Outcome.REFUSED;
      }
      if (!foreignKeys.check(changes)) {
        return Outcome.MOVED;
      }
      try {
        return switch (state) {
          case WRITE_CHANGES -> writeChanges(stored);
          case WRITE_SINK_KEYS -> writeSinkKeys(stored);
          // The value's transaction has no room for foreign keys that were found in the meantime.
          case WRITE_VALUE -> foreignKeys.isSaved() ? writeValue() : writeSinkKeys(stored);
          case COMPARE, FINISHED -> throw new IllegalStateException("nothing to write in " + state);
        };
      } catch (TooLargeException e) {
        return onTooLarge(e, stored);
      }
    }

    private void compare() throws InterruptedException {
      foreignKeys.refresh();
      ByteString next = diff.addNext(changes, writer.leases(), this::isFull);
      end = next == null ? ByteString.EMPTY : next;
      comparedChanges = changeCount();
      state = State.WRITE_CHANGES;
    }

    private Outcome onTooLarge(TooLargeException refusal, long stored) throws InterruptedException {
      if (comparedChanges > 1 || refusal.mayFitNow()) {
        txnChanges.onRefused(comparedChanges);
        return Outcome.REFUSED;
      }
      if (state != State.WRITE_CHANGES || changes.size() == 0) {
        throw refusal.fatal();
      }
      state = State.WRITE_SINK_KEYS;
      return step(stored);
    }

    private Outcome writeSinkKeys(long stored) throws InterruptedException, TooLargeException {
      Outcome outcome =
          foreignKeys.tryWrite(
              RevisionApplier.describe(sequence, changes),
              SinkCheckpoint.encode(unfinishedSequence(stored)),
              new ChangeSet(),
              List.of(),
              stateOperations(false));
      if (outcome == Outcome.WRITTEN) {
        state = State.WRITE_VALUE;
      }
      return outcome;
    }

    private Outcome writeValue() throws InterruptedException {
      // The condition on the interval would fail on this write, so each key needs its own.
      contendedSequence = sequence;
      String what = RevisionApplier.describe(sequence, changes);
      Outcome outcome = writer.writeAlone(what, changes, foreignKeys.conditions(changes));
      if (outcome == Outcome.WRITTEN) {
        changes = changes.withoutValues();
        state = State.WRITE_CHANGES;
      }
      return outcome;
    }

    private Outcome writeChanges(long stored) throws InterruptedException, TooLargeException {
      boolean endsChunk = end.isEmpty();
      KeyIntervals compared = keys.within(new KeyInterval(from, end));
      foreignKeys.adopt(compared);
      writer.sweepLeases(changes, compared);
      if (endsChunk) {
        changes.leases().addAll(metadata);
      }
      Outcome outcome =
          foreignKeys.tryWrite(
              "a snapshot chunk",
              SinkCheckpoint.encode(endsChunk ? sequence : unfinishedSequence(stored)),
              changes,
              conditions(compared),
              stateOperations(endsChunk));
      if (outcome == Outcome.WRITTEN) {
        txnChanges.onWritten();
        from = end;
        changes = new ChangeSet();
        state = endsChunk ? State.FINISHED : State.COMPARE;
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
   * Works on a chunk until it is finished or the deadline has passed, but for at least one step.
   *
   * @param sequence the sequence number of its entry
   * @param start whether it is the first chunk of a snapshot
   * @param metadata the entry's metadata about the source
   * @param applied the last sequence number that the caller knows to be applied
   * @throws io.picsou.rsm.RsmException if the chunk would overwrite foreign keys
   */
  public Result apply(
      long sequence,
      boolean start,
      SnapshotChunk chunk,
      LeaseChanges metadata,
      long applied,
      Timer deadline)
      throws InterruptedException {

    do {
      try {
        if (attempt == null || attempt.sequence != sequence) {
          attempt = null;
          boolean fresh = !start && !freshness.isExpired();
          freshness.reset(Duration.ZERO);
          long stored =
              SinkCheckpoint.sequence(fresh ? writer.checkpoint() : writer.readCheckpoint());
          if (stored < applied || stored >= sequence) {
            return Result.CHECKPOINT_MOVED;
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
        if (attempt.state == State.FINISHED) {
          attempt = null;
          freshness.reset();
          return Result.APPLIED;
        }
        // After a lost response, an unchanged sequence number does not show whose step it was.
        if (outcome != Outcome.WRITTEN || generation != writer.generation()) {
          attempt = null;
        }
      } catch (HistoryUnavailableException e) {
        // The target revision of this attempt was compacted. Start again at a newer one.
        attempt = null;
      }
    } while (!deadline.isExpired());
    return Result.UNFINISHED;
  }
}
