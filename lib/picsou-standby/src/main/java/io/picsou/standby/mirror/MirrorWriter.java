package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.apply.OldKeyRewriter;
import io.picsou.etcd.replication.history.MirrorHistory;
import io.picsou.etcd.replication.lease.LeaseLedger;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.RevisionFloor;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.TooLargeException;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.standby.failover.ClusterAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes the mirrored range of the target, which belongs to the mirror alone. It never overwrites
 * the work of an instance that has taken over, or a foreign write: its calls then throw a {@link
 * TakenOverException} or a {@link ForeignKeysException}. Not thread-safe.
 *
 * <p>If the target is slow or far away, one transaction carries the changes of several revisions,
 * up to 2,048 keys and 1.5 MB.
 */
final class MirrorWriter implements AutoCloseable {
  /** Another instance has taken over the mirror. */
  static final class TakenOverException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * The default of {@code --max-request-bytes}, minus room for the checkpoint and the comparisons.
   */
  private static final int MAX_REQUEST_BYTES = (1536 << 10) - (8 << 10);

  /** A single value of this size may leave no room in its request for the evidence. */
  private static final int LARGE_VALUE_BYTES = 64 << 10;

  private static final Duration HISTORY_TIMEOUT = Duration.ofMillis(500);

  private final ClusterClient source;
  private final ClusterClient cluster;
  private final MirrorContext context;
  private final KeyRange range;
  private final KeyIntervals scope;
  private final CheckpointedWriter writer;
  private final OldKeyRewriter oldKeys;
  private MirrorCheckpoint checkpoint;
  private MirrorHistory history = MirrorHistory.NONE;
  private String storedHistory = "";

  MirrorWriter(
      ClusterClient source,
      ClusterClient cluster,
      ClusterAccess end,
      KeyRange range,
      MirrorContext context) {
    this.source = source;
    this.cluster = cluster;
    this.context = context;
    this.range = range;
    this.scope = range.targetKeys();
    this.writer =
        new CheckpointedWriter(
            cluster,
            end.config(),
            range.stateKeys().checkpoint(),
            range.stateKeys().scanned(),
            scope,
            HISTORY_TIMEOUT);
    this.oldKeys =
        new OldKeyRewriter(
            new RewriteHost(),
            cluster,
            end.config(),
            writer,
            range.stateKeys().rewrite(),
            range.stateKeys().superseded(),
            context::log);
  }

  /** Returns the checkpoint as last read or written, or null if there is none. */
  MirrorCheckpoint checkpoint() {
    return checkpoint;
  }

  /** Reads the checkpoint from the target. It may belong to another instance. */
  MirrorCheckpoint readCheckpoint() throws InterruptedException {
    KeyValue found = writer.readCheckpoint();
    checkpoint = parse(found, range);
    return checkpoint;
  }

  /** Returns the target's revision in which the checkpoint was last written. */
  long checkpointWrittenAt() {
    return writer.checkpoint().getModRevision();
  }

  /** Reads the evidence that belongs to the checkpoint, which must exist. */
  void readHistory() throws InterruptedException {
    storedHistory =
        cluster
            .get("reading the source's history", range.stateKeys().history(), 0)
            .getValue()
            .toStringUtf8();
    history = MirrorHistory.parse(storedHistory, checkpoint.lease());
  }

  /** Reads the target's role record, which has version 0 if it is absent. */
  KeyValue readRoleRecord() throws InterruptedException {
    return cluster.get("reading the role record", range.stateKeys().role(), 0);
  }

  /** Returns the evidence as last read or set. */
  MirrorHistory history() {
    return history;
  }

  /** Sets the evidence, which the next transaction stores. */
  void setHistory(MirrorHistory next) {
    history = next;
  }

  /** Parses a stored checkpoint. Returns null if the key is absent or fenced. */
  static MirrorCheckpoint parse(KeyValue found, KeyRange range) {
    if (found.getVersion() == 0 || Fence.isFence(found.getValue())) {
      return null;
    }
    try {
      return MirrorCheckpoint.parse(found.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "key %s of the target should hold the checkpoint of a mirror, but %s"
              .formatted(KeyText.of(range.stateKeys().checkpoint()), e.getMessage()),
          false,
          e);
    }
  }

  /** Reads the mirrored keys from a key suffix onwards, at a revision of the target. */
  Page.Reader pages(ByteString fromSuffix, long revision) {
    KeyInterval remaining = new KeyInterval(range.targetKey(fromSuffix), ByteString.EMPTY);
    int prefix = range.toPrefix().size();
    return writer
        .pages()
        .at(revision, scope.within(remaining), false, prefix, range::containsSuffix);
  }

  /**
   * Verifies that this instance is still active, and that no other client has changed a mirrored
   * key.
   */
  void check() throws InterruptedException {
    MirrorCheckpoint before = checkpoint;
    long revision = writer.checkpoint().getModRevision();
    readCheckpoint();
    if (revision != writer.checkpoint().getModRevision()) {
      throw new TakenOverException();
    }
    checkpoint = before;
    failOnForeignWrites();
  }

  private void failOnForeignWrites() throws InterruptedException {
    List<ByteString> put = new ArrayList<>();
    List<ByteString> deleted = new ArrayList<>();
    awaitForeignWrites()
        .forEach((key, isDeletion) -> {
          if (range.containsSuffix(suffixOf(key))) {
            (isDeletion ? deleted : put).add(key);
          }
        });
    put.sort(KeyInterval.ORDER);
    failIfAny("another client has written to the mirrored keys of the target", put);
    for (ByteString key : deleted) {
      if (isMissed(suffixOf(key))) {
        failIfAny("another client has deleted mirrored keys of the target", List.of(key));
      }
    }
  }

  private ByteString suffixOf(ByteString targetKey) {
    return targetKey.substring(range.toPrefix().size());
  }

  /**
   * A deletion is harmless if the copy has not reached the key yet, the mirror has written it
   * again, or the source lacks it too.
   */
  private boolean isMissed(ByteString suffix) throws InterruptedException {
    return checkpoint != null
        && KeyRange.isBelow(suffix, checkpoint.copied())
        && cluster.get("reading a deleted key", range.targetKey(suffix), 0).getVersion() == 0
        && source
                .get("reading a key that the target has lost", range.prefix().concat(suffix), 0)
                .getVersion()
            > 0;
  }

  private Map<ByteString, Boolean> awaitForeignWrites() throws InterruptedException {
    while (true) {
      try {
        return writer.findForeignWrites();
      } catch (UnansweredException e) {
        context.checkStopped();
      }
    }
  }

  private static void failIfAny(String what, List<ByteString> keys) {
    if (!keys.isEmpty()) {
      throw new ForeignKeysException(what + ", such as " + KeyText.someOf(keys));
    }
  }

  /**
   * Writes the changes and the new checkpoint. Changes that are too large for one transaction are
   * split. Until the last of these transactions, the old checkpoint stays, flagged as partial.
   */
  void write(MirrorCheckpoint next, ChangeSet changes) throws InterruptedException {
    List<ChangeSet> requests = new ArrayList<>(changes.split(MAX_REQUEST_BYTES));
    while (!requests.isEmpty()) {
      MirrorCheckpoint written = requests.size() == 1 ? next : checkpoint.asPartial();
      ChangeSet request = requests.remove(0);
      try {
        writeAtomically(written, request);
      } catch (TooLargeException e) {
        requests.addAll(0, halve(request, e));
      }
    }
  }

  /** Writes the changes and the new checkpoint in one transaction. */
  void writeAtomically(MirrorCheckpoint next, ChangeSet changes)
      throws InterruptedException, TooLargeException {
    while (true) {
      failOnForeignWrites();
      try {
        if (commit(next, changes, writer.noForeignWrite(changes)) != Outcome.REFUSED) {
          return;
        }
      } catch (TooLargeException e) {
        if (!e.mayFitNow()) {
          throw e;
        }
      }
    }
  }

  /** Splits changes that the target or its proxy has refused for their size. */
  private static List<ChangeSet> halve(ChangeSet refused, TooLargeException refusal) {
    List<ChangeSet> parts = refused.split(refused.bytes() / 2);
    if (parts.size() == 1) {
      throw refusal.fatal();
    }
    return parts;
  }

  /**
   * Writes the result of a comparison with {@link #pages}, unless a compared key has been put
   * since.
   *
   * @param from the first key suffix that was compared
   * @param end the exclusive end of the compared suffixes, or null for the end of the range
   * @param revision the target revision at which the keys were read
   * @return false if the keys must be compared again
   */
  boolean write(
      MirrorCheckpoint next, ChangeSet changes, ByteString from, ByteString end, long revision)
      throws InterruptedException {
    failOnForeignWrites();
    KeyIntervals compared = between(from, end);
    if (changes.split(MAX_REQUEST_BYTES).size() == 1) {
      try {
        return commit(next, changes, writer.unchangedSince(compared, revision)) == Outcome.WRITTEN;
      } catch (TooLargeException e) {
        context.log("the target needs smaller transactions: " + e.getMessage());
      }
    }
    // The condition on the interval would fail on the keys that the first transaction writes.
    write(next, changes);
    return true;
  }

  private KeyIntervals between(ByteString from, ByteString end) {
    return scope.within(
        new KeyInterval(
            range.targetKey(from), end == null ? ByteString.EMPTY : range.targetKey(end)));
  }

  /** See {@link CheckpointedWriter#sourceRevision}. */
  long sourceRevision() throws InterruptedException {
    return writer.sourceRevision();
  }

  /** See {@link CheckpointedWriter#leases}. */
  LeaseLedger leases() throws InterruptedException {
    return writer.leases();
  }

  /** See {@link CheckpointedWriter#sweepLeases}. */
  void sweepLeases(ChangeSet changes, ByteString from, ByteString end) throws InterruptedException {
    writer.sweepLeases(changes, between(from, end));
  }

  /** Whether a write without changes would delete stale lease records. */
  boolean hasStaleLeases() {
    return writer.hasStaleLeases();
  }

  /** See {@link CheckpointedWriter#fits(ChangeSet, ChangeSet)}. */
  boolean fits(ChangeSet batch, ChangeSet more) throws InterruptedException {
    return writer.fits(batch, more);
  }

  /** See {@link CheckpointedWriter#fits(long)}. */
  boolean fits(long bytes) throws InterruptedException {
    return writer.fits(bytes);
  }

  /** See {@link CheckpointedWriter#maxStepBytes}. */
  long maxStepBytes() {
    return writer.maxStepBytes();
  }

  private Outcome commit(MirrorCheckpoint next, ChangeSet changes, List<Compare> conditions)
      throws InterruptedException, TooLargeException {
    String evidence = history.format(next.lease());
    if (!evidence.equals(storedHistory)
        && changes.size() == 1
        && changes.bytes() > LARGE_VALUE_BYTES) {
      // Evidence that is ahead of the checkpoint can only fail to prove the history.
      commit(checkpoint.heldBy(next.lease()), new ChangeSet(), List.of());
    }
    List<RequestOp> bookkeeping =
        evidence.equals(storedHistory)
            ? List.of()
            : List.of(Requests.put(range.stateKeys().history(), ByteString.copyFromUtf8(evidence)));
    ByteString text = ByteString.copyFromUtf8(next.toString());
    Outcome outcome =
        writer.tryWrite("a transaction of the mirror", text, changes, conditions, bookkeeping);
    if (outcome == Outcome.MOVED) {
      throw new TakenOverException();
    }
    if (outcome == Outcome.WRITTEN) {
      checkpoint = next;
      storedHistory = evidence;
    }
    return outcome;
  }

  /** Writes the old keys of a bumped target again, either for a moment or to the end. */
  void rewriteOldKeys(long sourceRevision, boolean toEnd) throws InterruptedException {
    RevisionGap gap = new RevisionGap(sourceRevision, revision());
    try {
      if (toEnd) {
        oldKeys.runToEnd(gap);
      } else {
        oldKeys.runSlice(gap);
      }
    } catch (ForeignKeysException e) {
      throw e;
    } catch (RsmException e) {
      // This work only saves time, so it must not stop the mirror.
      context.log("warning: writing old keys again has failed: " + e.getMessage());
    }
  }

  /** See {@link OldKeyRewriter#supersededBytes}. */
  long supersededBytes() {
    return oldKeys.supersededBytes();
  }

  private final class RewriteHost implements OldKeyRewriter.Host {
    @Override
    public RevisionFloor floor() {
      return new RevisionFloor(range.stateKeys().floor(), scope);
    }

    @Override
    public boolean prepare() throws InterruptedException {
      context.checkStopped();
      failOnForeignWrites();
      return checkpoint.complete() && !checkpoint.partial();
    }

    @Override
    public boolean mayBeForeign(Page.Item key) {
      return !range.containsSuffix(key.suffix().substring(range.toPrefix().size()));
    }

    @Override
    public Outcome write(ChangeSet changes, List<Compare> conditions, List<RequestOp> operations)
        throws InterruptedException, TooLargeException {
      Outcome outcome =
          writer.tryWrite(
              "writing old keys again",
              writer.checkpoint().getValue(),
              changes,
              conditions,
              operations);
      if (outcome == Outcome.MOVED) {
        throw new TakenOverException();
      }
      return outcome;
    }
  }

  /** Returns the target's revision in the last response. */
  long revision() {
    return writer.revision();
  }

  @Override
  public void close() {
    writer.close();
  }
}
