package io.picsou.rsm.etcd.internal.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.conflict.ForeignKeyGuard;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.lease.LeaseChanges;
import io.picsou.rsm.etcd.internal.lease.LeaseLedger;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter.Outcome;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.keys.SideBySide;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the target's keys equal to parts of a snapshot. If a call throws a retriable exception, the
 * same call goes on where it was. Not thread-safe.
 */
public final class SnapshotChunkApplier {
  /** How long one call may work, for callers that must not wait for long. */
  private static final long SLICE_NANOS = Duration.ofSeconds(5).toNanos();

  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreign;
  private final SnapshotGuard guard;
  private final ReservedKeys reserved;
  private final ByteString stateKey;
  private final int maxBytes;
  private Attempt attempt;
  private boolean completed;

  /** The last part among whose keys others were writing; 0 if there was none. */
  private long contended;

  public SnapshotChunkApplier(
      EtcdConfig config,
      CheckpointedWriter writer,
      ForeignKeyGuard foreign,
      SnapshotGuard guard,
      ReservedKeys reserved,
      SinkKeys sinkKeys) {
    this.stateKey = sinkKeys.state();
    this.writer = writer;
    this.foreign = foreign;
    this.guard = guard;
    this.reserved = reserved;
    this.maxBytes = config.number(EtcdConfig.TXN_BYTES);
  }

  /** What the comparison of one part has got to, at one revision of the target. */
  private final class Attempt {
    private final long sequence;
    private final KeyIntervals keys;
    private final long revision = writer.revision();
    private final SideBySide both;
    private final LeaseChanges notes;

    /** The first key that is not written yet. */
    private ByteString from = ByteString.EMPTY;

    /** Behind the keys whose changes wait to be written; null if that is the end. */
    private ByteString next = ByteString.EMPTY;

    private ChangeSet changes = new ChangeSet();
    private boolean compares = true;

    /** Whether the target lacks entries before this chunk, which starts a snapshot. */
    private final boolean afterGap;

    private final boolean lastChunk;

    Attempt(long sequence, SnapshotPart part, LeaseChanges notes, boolean afterGap) {
      this.notes = notes;
      this.afterGap = afterGap;
      this.lastChunk = part.isLast();
      this.sequence = sequence;
      this.keys = part.keys().without(reserved.prefixes());
      List<Page.Item> items =
          part.items().stream().filter(each -> keys.contains(each.rest())).toList();
      this.both =
          new SideBySide(() -> new Page(items, true), writer.pages().at(revision, keys, false));
    }

    private void addDifference() {
      if (both.sourceValue() != null || !foreign.isKept(both.rest(), both.targetRevision())) {
        changes.set(both.rest(), both.sourceValue(), KeyLease.of(both.sourceItem()));
      }
    }

    private boolean isFull() {
      return changes.bytes() >= maxBytes
          || (contended == sequence && changes.size() >= writer.batchSize());
    }

    /**
     * One comparison of a whole interval covers any number of changes. But it never holds while
     * clients keep writing keys of their own there. Then each changed key is compared by itself.
     */
    private List<Compare> unchanged(KeyIntervals compared) {
      return contended == sequence
          ? foreign.unchanged(changes)
          : writer.unchangedSince(compared, revision);
    }

    /** A promotion reads from the state key whether the target is a complete copy. */
    private List<RequestOp> bookkeeping() {
      List<RequestOp> operations = new ArrayList<>(foreign.save());
      if (lastChunk && next == null) {
        operations.add(Requests.put(stateKey, SinkKeys.COMPLETE));
      } else if (afterGap) {
        operations.add(Requests.put(stateKey, SinkKeys.INCOMPLETE));
      }
      return operations;
    }

    /** Writes what differs in the next keys. */
    Outcome step(long before) throws InterruptedException {
      if (compares) {
        foreign.look();
        LeaseLedger recorded = writer.leases();
        next =
            both.compare(
                this::isFull,
                this::addDifference,
                () -> changes.confirm(both.rest(), both.sourceItem(), recorded));
        compares = false;
      }
      if (foreign.look()) {
        return Outcome.REFUSED;
      }
      if (!foreign.check(changes)) {
        return Outcome.MOVED;
      }
      KeyIntervals compared =
          keys.within(new KeyInterval(from, next == null ? ByteString.EMPTY : next));
      foreign.take(compared);
      writer.sweepLeases(changes, compared);
      if (next == null) {
        changes.leases().addAll(notes);
      }
      // Keys without a mark would be taken for those of others if this attempt is cut short.
      long marked = next == null ? sequence : before == 0 ? sequence - 1 : before;
      Outcome outcome =
          writer.write(
              "a snapshot chunk",
              SinkCheckpoint.text(marked),
              changes,
              unchanged(compared),
              bookkeeping());
      if (outcome == Outcome.WRITTEN) {
        foreign.saved();
        from = next;
        changes = new ChangeSet();
        compares = true;
      } else if (outcome == Outcome.REFUSED) {
        contended = sequence;
      }
      return outcome;
    }
  }

  /**
   * Applies a part.
   *
   * @param sequence of its entry
   * @param start whether a snapshot begins with it
   * @param notes what the entry says about the source
   * @param known the last sequence that was applied before
   * @return the sequence that is applied now; higher if another applier has got further, lower than
   *     the known one if the target was set back
   * @throws io.picsou.rsm.RsmException if the target has keys that belong to others
   */
  public long apply(long sequence, boolean start, SnapshotPart part, LeaseChanges notes, long known)
      throws InterruptedException {
    long end = System.nanoTime() + SLICE_NANOS;
    while (true) {
      try {
        if (attempt == null || attempt.sequence != sequence) {
          attempt = null;
          completed = false;
          long before = SinkCheckpoint.sequence(writer.read());
          if (before < known || before >= sequence) {
            return before;
          }
          if (start && sequence > before + 1) {
            guard.check(part.carried().without(reserved.prefixes()));
          }
          attempt =
              new Attempt(sequence, part, notes, start && (before == 0 || sequence > before + 1));
        }
        Outcome outcome = attempt.step(SinkCheckpoint.sequence(writer.mark()));
        if (outcome == Outcome.WRITTEN && attempt.from == null) {
          attempt = null;
          completed = true;
          return sequence;
        }
        attempt = outcome == Outcome.WRITTEN ? attempt : null;
      } catch (LostPlaceException e) {
        // The revision that is read was compacted: compare with a newer one.
        attempt = null;
      }
      if (System.nanoTime() - end > 0) {
        throw new UnansweredException("applying entry " + sequence + " takes a while");
      }
    }
  }

  /** Whether the last part was applied here, not by another applier. */
  public boolean completed() {
    return completed;
  }
}
