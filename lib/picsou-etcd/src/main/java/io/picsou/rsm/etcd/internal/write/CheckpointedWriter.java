package io.picsou.rsm.etcd.internal.write;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.internal.lease.LeaseLedger;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.lease.StoredLeases;
import io.picsou.rsm.etcd.internal.request.NestedTransactions;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Writes copies into a cluster, for logs and mirrors alike. Each transaction also writes the
 * <em>mark</em>, the key that says how far the copy has got, and holds only if the mark is still
 * what this writer has seen. So a transaction whose outcome is unknown is simply sent again, and
 * two writers at work on one copy never disturb each other.
 *
 * <p>Revisions of a cluster have no gaps. So each answer tells whether others have written to the
 * target in the meantime, and only then the writer looks what that was. Not thread-safe.
 */
public final class CheckpointedWriter implements AutoCloseable {
  /** Stale lease records are deleted by transactions that stay below this size with them. */
  private static final long CLEANUP_BYTES = 1 << 20;

  private final EtcdCaller target;
  private final ByteString markKey;
  private final int txnOps;
  private final KeyPages pages;
  private final ForeignWriteDetector others;
  private final ConflictScanCheckpoint begun;
  private final LeaseKeys leaseKeys;

  /** Null until the lease records are read, and again after another writer has moved the mark. */
  private LeaseLedger ledger;

  private StoredLeases loading;

  /** Of version 0 if there is none. */
  private KeyValue mark = KeyValue.getDefaultInstance();

  private long newest;
  private long moves;

  /** What became of a transaction. */
  public enum Outcome {
    /** The target has the changes. */
    WRITTEN,
    /** Another writer of the same copy has moved the mark. */
    MOVED,
    /** Others have written a key that was compared. */
    REFUSED
  }

  /**
   * Prepares to write; nothing is asked for yet.
   *
   * @param begunKey the key of the {@link ConflictScanCheckpoint}
   * @param scope the keys in which writes of others count
   * @param patience how long one call waits for the target's history
   */
  public CheckpointedWriter(
      EtcdCaller target,
      EtcdConfig config,
      ByteString markKey,
      ByteString begunKey,
      KeyIntervals scope,
      Duration patience) {
    this.target = target;
    this.markKey = markKey;
    this.txnOps = config.number(EtcdConfig.TXN_OPS);
    this.leaseKeys = LeaseKeys.of(markKey, config.appliedPrefix());
    this.begun = new ConflictScanCheckpoint(target, begunKey);
    this.pages = new KeyPages(next -> target.range("reading keys of the target", next.get()));
    this.others = new ForeignWriteDetector(target, config, pages, markKey, scope, patience);
  }

  /** The mark as it was seen last; of version 0 if there is none. */
  public KeyValue mark() {
    return mark;
  }

  /** The newest revision of the target that was seen. */
  public long revision() {
    return newest;
  }

  /** How often it has found another mark than expected, or the target set back. */
  public long moves() {
    return moves;
  }

  /** Reads the mark, which another writer may have moved. */
  public KeyValue read() throws InterruptedException {
    RangeResponse answer =
        target.range(
            "reading the checkpoint " + KeyText.of(markKey),
            RangeRequest.newBuilder().setKey(markKey).build());
    long before = mark.getModRevision();
    mark = answer.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : answer.getKvs(0);
    if (mark.getModRevision() != before || answer.getHeader().getRevision() < newest) {
      forget();
    }
    newest = answer.getHeader().getRevision();
    return mark;
  }

  private void forget() {
    others.forget();
    ledger = null;
    loading = null;
    moves++;
  }

  /** The target's lease records. After a retriable exception the same call resumes. */
  public LeaseLedger leases() throws InterruptedException {
    if (ledger == null) {
      if (loading == null) {
        KeyPages records = new KeyPages(next -> target.range("reading lease records", next.get()));
        loading = new StoredLeases(leaseKeys, records);
      }
      ledger = new LeaseLedger(leaseKeys, loading.read());
      loading = null;
    }
    return ledger;
  }

  /** The last {@link ChangeSet#setSourceRevision} that was written; 0 if there was none. */
  public long sourceRevision() throws InterruptedException {
    return Objects.requireNonNullElse(leases().fact(SourceFact.REVISION), 0L);
  }

  /**
   * Has the changes of a comparison delete the lease records that they do not confirm.
   *
   * @param compared the keys that were compared
   */
  public void sweepLeases(ChangeSet changes, KeyIntervals compared) throws InterruptedException {
    leases().sweep(compared, changes.leases());
  }

  /**
   * Adds to some changes what a key needs that has the source's value already: a lease record, or
   * the removal of one.
   */
  public BiConsumer<ByteString, Page.Item> confirming(ChangeSet changes)
      throws InterruptedException {
    LeaseLedger recorded = leases();
    return (key, source) -> changes.confirm(key, source, recorded);
  }

  /** The lease records without a request; null if they are not in memory. */
  public LeaseLedger knownLeases() {
    return ledger;
  }

  /** Whether a {@link #write} without changes would delete stale lease records. */
  public boolean hasStaleLeases() {
    return ledger != null && ledger.hasGarbage();
  }

  /**
   * What others have written to the keys in question, since this was asked last. Every {@link
   * #write} that compares keys has to come after it.
   *
   * @return the keys, and whether each was deleted
   */
  public Map<ByteString, Boolean> others() throws InterruptedException {
    if (others.known() < 0) {
      lookFrom(mark.getVersion() == 0 ? newest : begun.read(mark));
    }
    return others.find(mark, newest);
  }

  /** From now on {@link #others} tells what comes behind a revision. */
  public void lookFrom(long revision) {
    others.lookFrom(revision);
  }

  /** Reads the target's keys. */
  public KeyPages pages() {
    return pages;
  }

  /**
   * Comparisons that hold unless others have written to the keys of some changes since {@link
   * #others}. There are none for more changes than etcd compares in one transaction.
   */
  public List<Compare> unchanged(ChangeSet changes) {
    long known = others.known();
    if (known < 0 || changes.size() > room()) {
      return List.of();
    }
    return changes.keys().stream().map(key -> unchanged(key, known)).toList();
  }

  /** How many operations fit into a transaction beside the mark and its note, without nesting. */
  public int room() {
    return txnOps - 2;
  }

  /** How many keys a transaction can compare and change, and still nest their lease records. */
  public int batchSize() {
    return txnOps - 5;
  }

  private Compare unchanged(ByteString key, long known) {
    long own = others.ownRevision(key);
    return own > known
        ? Requests.writtenAt(key, own)
        : writtenBefore(known + 1).setKey(key).build();
  }

  /**
   * Comparisons that hold if nobody has written to some keys behind a revision. Of very many
   * intervals the last ones are left out: etcd takes comparisons off what nested transactions may
   * have.
   */
  public List<Compare> unchangedSince(KeyIntervals keys, long revision) {
    return keys.intervals().stream()
        .limit(txnOps / 2 - 1)
        .map(
            each ->
                writtenBefore(revision + 1)
                    .setKey(each.requestKey())
                    .setRangeEnd(each.requestEnd())
                    .build())
        .toList();
  }

  private static Compare.Builder writtenBefore(long revision) {
    return Compare.newBuilder()
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.LESS)
        .setModRevision(revision);
  }

  /**
   * Changes the target and moves the mark. After a retriable exception the same call goes on.
   *
   * @param what names the transaction in errors
   * @param value of the mark
   * @param unless comparisons that have to hold
   * @param more further operations
   * @throws IllegalArgumentException if the target takes no transaction with so many operations
   */
  public Outcome write(
      String what, ByteString value, ChangeSet changes, List<Compare> unless, List<RequestOp> more)
      throws InterruptedException {
    LeaseLedger.Update records =
        leases().plan(changes.keys(), changes.leases(), txnOps, CLEANUP_BYTES - changes.bytes());
    TxnResponse answer = target.call(what, request(value, changes, unless, more, records));
    if (!answer.getSucceeded()) {
      return failed(value, target.repeated(), changes);
    }
    records.commit();
    return written(value, answer.getHeader().getRevision(), changes);
  }

  private TxnRequest request(
      ByteString value,
      ChangeSet changes,
      List<Compare> unless,
      List<RequestOp> more,
      LeaseLedger.Update records) {
    List<RequestOp> operations = new ArrayList<>(more);
    if (others.known() >= 0) {
      // A writer that may not watch lags behind. The next one cannot tell its keys from others'.
      operations.add(begun.put(Math.max(others.known(), mark.getModRevision())));
    }
    operations.addAll(changes.operations());
    records.writes().forEach((key, record) -> operations.add(Requests.putOrDelete(key, record)));
    List<RequestOp> nested = NestedTransactions.beside(unless.size(), txnOps - 1, operations);
    return TxnRequest.newBuilder()
        .addCompare(Requests.writtenAt(markKey, mark.getModRevision()))
        .addAllCompare(nested == null ? List.of() : unless)
        .addSuccess(Requests.put(markKey, value))
        .addAllSuccess(nested == null ? NestedTransactions.within(txnOps - 1, operations) : nested)
        .build();
  }

  private Outcome written(ByteString value, long revision, ChangeSet changes) {
    mark =
        KeyValue.newBuilder()
            .setKey(markKey)
            .setValue(value)
            .setModRevision(revision)
            .setCreateRevision(mark.getVersion() == 0 ? revision : mark.getCreateRevision())
            .setVersion(mark.getVersion() + 1)
            .build();
    others.wrote(revision, changes.keys());
    if (revision <= newest) {
      forget(); // the target was restored from a backup that has the same mark
    }
    newest = revision;
    return Outcome.WRITTEN;
  }

  /** Either the first of two equal requests has arrived, or another writer was faster. */
  private Outcome failed(ByteString value, boolean repeated, ChangeSet changes)
      throws InterruptedException {
    long before = mark.getModRevision();
    if (read().getModRevision() == before) {
      others.refused(changes.keys(), before);
      return Outcome.REFUSED;
    }
    return repeated && mark.getValue().equals(value) ? Outcome.WRITTEN : Outcome.MOVED;
  }

  @Override
  public void close() {
    others.close();
  }
}
