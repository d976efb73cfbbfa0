package io.picsou.etcd.replication.write;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.LeaseChanges;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.LeaseLedger;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.lease.StoredLeases;
import io.picsou.etcd.replication.timeline.HistoryGuard;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Writes replicated changes to a target cluster exactly once. Both sinks and mirrors use it.
 *
 * <p>Every transaction also writes the <em>checkpoint</em>, the key that records how far
 * replication has got, and succeeds only if the checkpoint's mod revision is still the one that
 * this writer saw last. A transaction with an unknown outcome can therefore be sent again safely,
 * and of two concurrent writers only one succeeds.
 *
 * <p>Only one transaction is in flight. To fill a path with a long round-trip time, callers batch
 * as many changes as {@link #fits} allows.
 *
 * <p>The revisions of a cluster are contiguous. The revision in each response thus shows whether
 * another client has written in the meantime, and only then does the writer have to find out what
 * was written. Not thread-safe.
 *
 * <p>With several transactions in flight, a key that two of them write could not be protected
 * against a foreign write, and etcd might apply them out of order.
 */
public final class CheckpointedWriter implements AutoCloseable {
  /** A transaction deletes stale lease records only as long as it stays below this size. */
  private static final long MAX_CLEANUP_BYTES = 1 << 20;

  /** With fewer operations, not even the sink's own keys fit into a transaction. */
  private static final int MIN_TXN_OPS = 4;

  /** No key of Picsou contains a zero byte at this position. */
  private static final ByteString ABSENT_KEY_SUFFIX = ByteString.copyFromUtf8("\0absent/");

  private final EtcdCaller target;
  private final ByteString checkpointKey;
  private final ByteString absentKeyPrefix;
  private final BatchSizeLimit batchSize;
  private final KeyPages pages;
  private final ForeignWriteDetector foreignWrites;
  private final KeyIntervals scope;
  private final ConflictScanCheckpoint scanCheckpoint;
  private final LeaseKeys leaseKeys;

  /** The target's limit as configured, or lower if the target has refused that many operations. */
  private int maxTxnOps;

  private GuardedTransactions transactions;

  /** How many stale lease records {@link #tryWrite} may delete. Refusals lower it for a while. */
  private int maxCleanupDeletes = Integer.MAX_VALUE;

  /** Whether the target has refused the last {@link #tryWrite}, whose keys had one guard. */
  private boolean wasRangeRefused;

  /** Null until the lease records are read, and again after {@link #invalidate}. */
  private LeaseLedger ledger;

  private StoredLeases ledgerLoader;

  /** The checkpoint as last read or written. Its version is 0 if the key does not exist. */
  private KeyValue checkpoint = KeyValue.getDefaultInstance();

  /** The target's revision in the last response. */
  private long targetRevision;

  private long generation;

  /** Null unless the writer belongs to a link of {@code picsou connect}. */
  private LinkGuard linkGuard;

  /** Null for a mirror, which checks the history at its source. */
  private HistoryGuard historyGuard;

  /** When the transaction in flight was first sent, or null if there is none. */
  private Long sentNanos;

  /** The result of a transaction. */
  public enum Outcome {
    /** The target has the changes. */
    WRITTEN,
    /** Nothing was written, because another writer has moved the checkpoint. */
    MOVED,
    /**
     * Nothing was written, because another client has written a key that the transaction compared.
     */
    REFUSED
  }

  /**
   * Creates a writer without contacting etcd.
   *
   * @param scanCheckpointKey the key of the {@link ConflictScanCheckpoint}
   * @param scope the keys in which foreign writes are detected
   * @param timeout how long one call waits for the target's history
   */
  public CheckpointedWriter(
      EtcdCaller target,
      EtcdConfig config,
      ByteString checkpointKey,
      ByteString scanCheckpointKey,
      KeyIntervals scope,
      Duration timeout) {
    this.target = target;
    this.checkpointKey = checkpointKey;
    this.maxTxnOps = config.getInt(EtcdConfig.TXN_OPS);
    this.absentKeyPrefix = scanCheckpointKey.concat(ABSENT_KEY_SUFFIX);
    this.transactions = new GuardedTransactions(maxTxnOps, absentKeyPrefix);
    this.batchSize = new BatchSizeLimit(target, checkpointKey, config.getInt(EtcdConfig.TXN_BYTES));
    this.leaseKeys = LeaseKeys.of(checkpointKey, config.appliedPrefix());
    this.scanCheckpoint = new ConflictScanCheckpoint(target, scanCheckpointKey);
    this.pages = new KeyPages(next -> target.range("reading keys of the target", next.get()));
    this.scope = scope;
    this.foreignWrites =
        new ForeignWriteDetector(target, config, pages, checkpointKey, scope, timeout);
  }

  /** Restricts the writer to the checkpoints of one link. Call it before any other method. */
  public void restrictTo(LinkGuard guard) {
    linkGuard = guard;
  }

  /** Stores the history of the applied entries with each checkpoint. Call it before any write. */
  public void restrictTo(HistoryGuard guard) {
    historyGuard = guard;
  }

  /** Returns the checkpoint as last read or written. Its version is 0 if the key does not exist. */
  public KeyValue checkpoint() {
    return checkpoint;
  }

  /** Returns the target's revision in the last response. */
  public long revision() {
    return targetRevision;
  }

  /**
   * Returns a counter that increases whenever another writer has moved the checkpoint or the target
   * was restored. Callers must then discard whatever they have cached about the target.
   */
  public long generation() {
    return generation;
  }

  /** Reads the checkpoint from the target. Another writer may have moved it. */
  public KeyValue readCheckpoint() throws InterruptedException {
    RangeResponse response =
        target.range(
            "reading the checkpoint " + KeyText.of(checkpointKey),
            linkGuard == null
                ? RangeRequest.newBuilder().setKey(checkpointKey).build()
                : linkGuard.request());
    long before = checkpoint.getModRevision();
    checkpoint =
        linkGuard == null ? Requests.firstKey(response) : linkGuard.checkpointIn(response, target);
    if (checkpoint.getModRevision() != before
        || response.getHeader().getRevision() < targetRevision) {
      invalidate();
    }
    targetRevision = response.getHeader().getRevision();
    return checkpoint;
  }

  /** Discards the cached state, which is valid only while this writer is the only one. */
  private void invalidate() {
    foreignWrites.reset();
    ledger = null;
    ledgerLoader = null;
    generation++;
  }

  /**
   * Returns the target's lease records, and loads them if necessary. After a retriable exception,
   * calling it again resumes the load.
   */
  public LeaseLedger leases() throws InterruptedException {
    if (ledger == null) {
      if (ledgerLoader == null) {
        KeyPages records = new KeyPages(next -> target.range("reading lease records", next.get()));
        ledgerLoader = new StoredLeases(leaseKeys, records);
      }
      ledger = new LeaseLedger(leaseKeys, ledgerLoader.read());
      ledgerLoader = null;
    }
    return ledger;
  }

  /**
   * Returns the last source revision that was recorded by {@link ChangeSet#setSourceRevision}, or
   * 0.
   */
  public long sourceRevision() throws InterruptedException {
    return Objects.requireNonNullElse(leases().fact(SourceFact.REVISION), 0L);
  }

  /**
   * Adds to the changes the deletion of each lease record that a comparison with the source has not
   * confirmed.
   *
   * @param compared the keys that were compared
   */
  public void sweepLeases(ChangeSet changes, KeyIntervals compared) throws InterruptedException {
    leases().sweep(compared, changes.leases());
  }

  /** Returns the lease records if they are loaded, and null otherwise. It sends no request. */
  public LeaseLedger cachedLeases() {
    return ledger;
  }

  /** Whether a {@link #write} without changes would delete stale lease records. */
  public boolean hasStaleLeases() {
    return ledger != null && ledger.hasGarbage();
  }

  /**
   * Returns the foreign writes in the scope since the previous call. Call it before each {@link
   * #write} that uses the conditions of {@link #noForeignWrite}.
   *
   * @return the keys, each mapped to whether it was deleted
   */
  public Map<ByteString, Boolean> findForeignWrites() throws InterruptedException {
    if (foreignWrites.checkedRevision() < 0) {
      detectForeignWritesAfter(
          checkpoint.getVersion() == 0 ? targetRevision : scanCheckpoint.read(checkpoint));
    }
    return foreignWrites.find(checkpoint, targetRevision);
  }

  /** Makes the next {@link #findForeignWrites} report the foreign writes after this revision. */
  public void detectForeignWritesAfter(long revision) {
    foreignWrites.startAfter(revision);
  }

  /** Returns whether {@link #findForeignWrites} has read every revision, and so has missed none. */
  public boolean hasFoundAllForeignWrites() {
    return foreignWrites.hasWatchedAll();
  }

  public LeaseKeys leaseKeys() {
    return leaseKeys;
  }

  /** Returns the reader of the target's keys. */
  public KeyPages pages() {
    return pages;
  }

  /**
   * Returns conditions that fail if another client has written one of the changed keys since the
   * last {@link #findForeignWrites}. The list is empty if detection has not started. More changes
   * than {@link #maxBatchKeys} are guarded as one range, so a foreign write between their keys
   * refuses them too.
   */
  public List<Compare> noForeignWrite(ChangeSet changes) {
    long checkedRevision = foreignWrites.checkedRevision();
    if (checkedRevision < 0) {
      return List.of();
    }
    if (changes.size() > maxBatchKeys()) {
      KeyInterval span =
          new KeyInterval(
              Collections.min(changes.keys(), KeyInterval.ORDER),
              KeyInterval.after(Collections.max(changes.keys(), KeyInterval.ORDER)));
      // Without a watch, the writer's own keys can fail this too. The refusal then causes a scan.
      return unchangedSince(scope.within(span), checkedRevision);
    }
    return changes.keys().stream().map(key -> noForeignWrite(key, checkedRevision)).toList();
  }

  /** Returns how many keys one transaction can protect against foreign writes. */
  public int maxBatchKeys() {
    return transactions.maxConditions();
  }

  /**
   * Returns whether a batch and further changes fit into one transaction. After a retriable
   * exception, call it again.
   */
  public boolean fits(ChangeSet batch, ChangeSet more) throws InterruptedException {
    return batch.size() + more.size() <= maxBatchKeys() && fits(batch.bytes() + more.bytes());
  }

  /** Returns whether a batch may have this size in bytes. */
  public boolean fits(long bytes) throws InterruptedException {
    return batchSize.allows(bytes);
  }

  /** Returns the size of the steps for changes that do not fit into one transaction. */
  public long maxStepBytes() {
    return batchSize.safeBytes();
  }

  private Compare noForeignWrite(ByteString key, long checkedRevision) {
    long ownRevision = foreignWrites.ownRevision(key);
    return ownRevision > checkedRevision
        ? Requests.writtenAt(key, ownRevision)
        : Requests.notWrittenAfter(key, checkedRevision);
  }

  /**
   * Returns conditions that fail if any key in the intervals was put after the revision. If there
   * are very many intervals, the last ones are not covered, because etcd counts comparisons against
   * the limit for nested transactions.
   */
  public List<Compare> unchangedSince(KeyIntervals keys, long revision) {
    return keys.intervals().stream()
        .limit(maxTxnOps / 2 - 1)
        .map(each -> Requests.unchangedSince(each, revision))
        .toList();
  }

  /**
   * Commits the changes and the new checkpoint in one transaction. After a retriable exception,
   * call it again with the same arguments.
   *
   * @param what describes the transaction in error messages
   * @param value the new value of the checkpoint
   * @param conditions conditions that must hold, in addition to the one on the checkpoint
   * @param extraOperations operations to commit together with the changes
   * @throws IllegalArgumentException if the operations do not fit into one transaction, even with
   *     nesting
   */
  public Outcome write(
      String what,
      ByteString value,
      ChangeSet changes,
      List<Compare> conditions,
      List<RequestOp> extraOperations)
      throws InterruptedException {
    LeaseLedger.Update records = planRecords(changes, maxTxnOps);
    TxnRequest request = buildRequest(value, changes, conditions, extraOperations, records);
    return commit(what, request, value, changes, records);
  }

  /**
   * Like {@link #write}, for a caller that can make its transactions smaller. From each refusal the
   * writer learns about the target's limits, which {@link #fits} and {@link #maxBatchKeys} reflect.
   *
   * @throws TooLargeException also if more than {@link #maxBatchKeys} changes are refused twice in
   *     a row. Clients may never stop writing between their keys, so each key needs its own guard
   */
  public Outcome tryWrite(
      String what,
      ByteString value,
      ChangeSet changes,
      List<Compare> conditions,
      List<RequestOp> extraOperations)
      throws InterruptedException, TooLargeException {
    int wantedDeletes = Math.max(maxTxnOps, Math.min(changes.size(), maxBatchKeys()));
    LeaseLedger.Update records = planRecords(changes, Math.min(maxCleanupDeletes, wantedDeletes));
    TxnRequest request;
    try {
      request = buildRequest(value, changes, conditions, extraOperations, records);
    } catch (IllegalArgumentException e) {
      String message =
          "%s has more operations than the target allows; raise its --max-txn-ops, and %s with it"
              .formatted(what, EtcdConfig.TXN_OPS);
      throw new TooLargeException(message, e, reduceCleanup(records));
    }
    try {
      Outcome outcome = commit(what, request, value, changes, records);
      maxCleanupDeletes = (int) Math.min(Integer.MAX_VALUE, 2L * maxCleanupDeletes + 1);
      boolean isRangeRefused = outcome == Outcome.REFUSED && changes.size() > maxBatchKeys();
      if (isRangeRefused && wasRangeRefused) {
        throw new TooLargeException(
            what + " has too many keys to pass the writes of other clients",
            null,
            /* mayFitNow= */ false);
      }
      wasRangeRefused = isRangeRefused;
      return outcome;
    } catch (RsmException e) {
      Status status = Status.fromThrowable(e);
      if (e.retriable() || !EtcdErrors.exceedsLimit(status)) {
        throw e;
      }
      if (EtcdErrors.contains(status, "too many operations")) {
        throw new TooLargeException(e.getMessage(), e.getCause(), reduceOperations());
      }
      batchSize.onRefused(changes.bytes(), request.getSerializedSize());
      throw new TooLargeException(e.getMessage(), e.getCause(), reduceCleanup(records));
    }
  }

  private boolean reduceOperations() {
    if (maxTxnOps <= MIN_TXN_OPS) {
      return false;
    }
    maxTxnOps = Math.max(MIN_TXN_OPS, maxTxnOps / 2);
    transactions = new GuardedTransactions(maxTxnOps, absentKeyPrefix);
    return true;
  }

  private boolean reduceCleanup(LeaseLedger.Update refused) {
    int deletes = Collections.frequency(refused.writes().values(), null);
    if (deletes > 0) {
      maxCleanupDeletes = deletes / 4;
    }
    return deletes > 0;
  }

  /**
   * Commits one put or delete in the smallest request that is still fenced, for a value that leaves
   * no room for anything else. The checkpoint must exist, and keeps its value. The caller has to
   * record the key's lease afterwards.
   */
  public Outcome writeAlone(String what, ChangeSet change, List<Compare> conditions)
      throws InterruptedException {
    // A key that keeps a lease stays in the ledger, so that the TTL of that lease is kept too.
    Set<ByteString> unleased = Sets.difference(change.keys(), change.leases().keys().keySet());
    LeaseLedger.Update records = leases().plan(unleased, new LeaseChanges(), 0, 0);
    if (historyGuard != null) {
      historyGuard.moveTo(checkpoint, generation);
    }
    Compare unchanged = Requests.writtenAt(checkpointKey, checkpoint.getModRevision());
    ByteString value = checkpoint.getValue();
    return commit(what, aloneRequest(unchanged, value, change, conditions), value, change, records);
  }

  /**
   * Verifies that the target accepts the request of {@link #writeAlone}. It writes nothing.
   *
   * @throws RsmException if the request is too large
   */
  public void requireFitsAlone(
      String what, ByteString value, ChangeSet change, List<Compare> conditions)
      throws InterruptedException {
    Compare neverHolds = Requests.writtenAt(checkpointKey, Long.MAX_VALUE);
    target.call(what, aloneRequest(neverHolds, value, change, conditions));
  }

  private TxnRequest aloneRequest(
      Compare onCheckpoint, ByteString value, ChangeSet change, List<Compare> conditions) {
    return transactions.build(
        onCheckpoint, Requests.put(checkpointKey, value), conditions, change.operations());
  }

  private LeaseLedger.Update planRecords(ChangeSet changes, int maxDeletes)
      throws InterruptedException {
    return leases()
        .plan(changes.keys(), changes.leases(), maxDeletes, MAX_CLEANUP_BYTES - changes.bytes());
  }

  private Outcome commit(
      String what,
      TxnRequest request,
      ByteString value,
      ChangeSet changes,
      LeaseLedger.Update records)
      throws InterruptedException {
    TxnResponse response = send(what, request);
    if (!response.getSucceeded()) {
      return onCompareFailed(value, target.repeated(), changes);
    }
    records.commit();
    return onCommitted(value, response.getHeader().getRevision(), changes);
  }

  /**
   * Sends a transaction. If a guard aborts it, the result is that of any other failed condition.
   */
  private TxnResponse send(String what, TxnRequest request) throws InterruptedException {
    if (sentNanos == null) {
      sentNanos = System.nanoTime();
    }
    TxnResponse response;
    try {
      response = target.call(what, request);
    } catch (RsmException e) {
      if (!GuardedTransactions.wasAborted(e)) {
        sentNanos = e.retriable() ? sentNanos : null;
        throw e;
      }
      response = TxnResponse.newBuilder().setSucceeded(false).build();
    }
    batchSize.onResponse(request.getSerializedSize(), System.nanoTime() - sentNanos);
    sentNanos = null;
    return response;
  }

  private TxnRequest buildRequest(
      ByteString value,
      ChangeSet changes,
      List<Compare> conditions,
      List<RequestOp> extraOperations,
      LeaseLedger.Update records)
      throws InterruptedException {
    List<RequestOp> operations = new ArrayList<>(extraOperations);
    if (historyGuard != null) {
      historyGuard.moveTo(checkpoint, generation);
      operations.addAll(historyGuard.operations(Long.parseLong(value.toStringUtf8())));
    }
    if (linkGuard != null && checkpoint.getVersion() == 0) {
      operations.addAll(linkGuard.creationOperations());
    }
    if (foreignWrites.checkedRevision() >= 0) {
      // Without permission to watch, detection lags behind the checkpoint. The next writer cannot
      // distinguish this writer's keys from foreign ones, so it must not start any earlier.
      operations.add(
          scanCheckpoint.put(
              Math.max(foreignWrites.checkedRevision(), checkpoint.getModRevision())));
    }
    operations.addAll(changes.operations());
    records.writes().forEach((key, record) -> operations.add(Requests.putOrDelete(key, record)));
    return transactions.build(
        Requests.writtenAt(checkpointKey, checkpoint.getModRevision()),
        Requests.put(checkpointKey, value),
        conditions,
        operations);
  }

  private Outcome onCommitted(ByteString value, long revision, ChangeSet changes) {
    checkpoint =
        KeyValue.newBuilder()
            .setKey(checkpointKey)
            .setValue(value)
            .setModRevision(revision)
            .setCreateRevision(
                checkpoint.getVersion() == 0 ? revision : checkpoint.getCreateRevision())
            .setVersion(checkpoint.getVersion() + 1)
            .build();
    foreignWrites.onCommitted(revision, changes.writtenKeys());
    if (revision <= targetRevision) {
      invalidate(); // The target was restored from a backup that has the same checkpoint.
    }
    targetRevision = revision;
    return Outcome.WRITTEN;
  }

  /**
   * Finds out why the conditions failed. If the checkpoint is unchanged, a foreign write is the
   * cause. Otherwise either an earlier attempt of this same request has committed, or another
   * writer was faster.
   */
  private Outcome onCompareFailed(ByteString value, boolean repeated, ChangeSet changes)
      throws InterruptedException {
    long before = checkpoint.getModRevision();
    if (readCheckpoint().getModRevision() == before) {
      foreignWrites.onRefused(changes.keys(), before);
      return Outcome.REFUSED;
    }
    return repeated && checkpoint.getValue().equals(value) ? Outcome.WRITTEN : Outcome.MOVED;
  }

  @Override
  public void close() {
    foreignWrites.close();
  }
}
