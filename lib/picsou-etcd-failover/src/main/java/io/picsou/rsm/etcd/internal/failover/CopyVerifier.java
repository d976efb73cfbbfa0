package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.internal.lease.LeaseRecord;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.promotion.KeyIndex;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.scan.MergeCursor;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Verifies key by key that a target equals its source. A checkpoint only chooses the revision to
 * compare with, and the keys whose leases may differ. It is never taken as proof of a value. Not
 * thread-safe.
 */
public final class CopyVerifier {
  private final Site source;
  private final Site target;
  private final RoleStore targetStore;
  private final KeyComparison comparison;
  private final KeyIndex sourceIndex;
  private final KeyIndex targetIndex;
  private Result lastResult;

  /** The outcome of a verification. */
  public enum Status {
    EQUAL,
    /** The only differences are leased keys that the source no longer has. */
    EQUAL_EXCEPT_EXPIRED_KEYS,
    /** The target may still catch up. */
    LAGGING,
    /** The target differs from the source at the revision of its own checkpoint. */
    CORRUPT
  }

  /**
   * The result of one comparison.
   *
   * @param keys how many keys of the source were read
   * @param keysWithoutLease how many of those keys have no lease
   * @param lastWrite the highest mod revision of those keys
   * @param differences examples of keys that differ. The list is also empty if no comparison was
   *     possible
   */
  public record Result(
      Status status,
      long sourceRevision,
      long targetRevision,
      long keys,
      long keysWithoutLease,
      long lastWrite,
      List<String> differences) {

    private Result withStatus(Status other) {
      return new Result(
          other, sourceRevision, targetRevision, keys, keysWithoutLease, lastWrite, differences);
    }

    /** Returns whether the target has every write, although leases may have expired since. */
    boolean hasAllWrites() {
      return status == Status.EQUAL || status == Status.EQUAL_EXCEPT_EXPIRED_KEYS;
    }
  }

  public CopyVerifier(Site source, Site target) {
    this.source = source;
    this.target = target;
    this.targetStore = new RoleStore(target);
    this.comparison = new KeyComparison(source, target);
    this.sourceIndex = comparison.newIndex(source);
    this.targetIndex = comparison.newIndex(target);
  }

  /** Checks whether the target equals the source at the given revision or a later one. */
  public Result verify(long sourceRevision) throws InterruptedException {
    ClusterState state = targetStore.read(source).state();
    Checkpoint checkpoint = state.checkpoint();
    if (checkpoint == null || checkpoint.isIncomplete()) {
      return notCompared(state.revision());
    }
    // The checkpoint of an idle writer can lag although no replicated key differs.
    long revision = Math.max(sourceRevision, checkpoint.revision());
    Result result = compare(revision, state, this::scanValues);
    if (result.status() == Status.EQUAL || checkpoint.revision() == 0) {
      return result;
    }
    Result atCheckpoint = compare(checkpoint.revision(), state, this::scanValues);
    boolean differs =
        atCheckpoint.sourceRevision() == checkpoint.revision()
            && !atCheckpoint.differences().isEmpty();
    return differs ? atCheckpoint.withStatus(Status.CORRUPT) : result;
  }

  /**
   * Reads both sites, so that {@link #compareNow} needs only their changes. Returns false if it
   * will have to read all keys again.
   */
  boolean readAhead() throws InterruptedException {
    boolean hasSource = sourceIndex.load(source.etcd(), RoleStore.header(source).getRevision());
    return targetIndex.load(target.etcd(), RoleStore.header(target).getRevision()) && hasSource;
  }

  /** Compares the current revisions of both sites, also if the target is incomplete or fenced. */
  Result compareNow() throws InterruptedException {
    return compare(
        RoleStore.header(source).getRevision(),
        targetStore.read(source).state(),
        this::scanDigests);
  }

  /** Compares two revisions. Returns null if one of them cannot be read. */
  private interface Method {
    Result scan(long sourceRevision, ClusterState state) throws InterruptedException;
  }

  private Result scanValues(long sourceRevision, ClusterState state) throws InterruptedException {
    return scan(
        comparison.at(sourceRevision, state.revision()), value -> value, sourceRevision, state);
  }

  private Result scanDigests(long sourceRevision, ClusterState state) throws InterruptedException {
    MergeCursor keys =
        new MergeCursor(
            sourceIndex.at(source.etcd(), sourceRevision),
            targetIndex.at(target.etcd(), state.revision()));
    return scan(keys, KeyComparison::digest, sourceRevision, state);
  }

  /**
   * Compares the sites at the given revisions, and reuses the previous result if they are
   * unchanged. If the source revision is compacted, the current one is used instead.
   */
  private Result compare(long sourceRevision, ClusterState state, Method method)
      throws InterruptedException {
    long targetRevision = state.revision();
    if (lastResult == null
        || lastResult.sourceRevision() != sourceRevision
        || lastResult.targetRevision() != targetRevision) {
      Result result = method.scan(sourceRevision, state);
      if (result == null) {
        result = method.scan(RoleStore.header(source).getRevision(), state);
      }
      lastResult = result == null ? notCompared(targetRevision) : result;
    }
    return lastResult;
  }

  /**
   * Compares the keys until a few differences are found. Returns null if one of the revisions
   * cannot be read.
   *
   * @param form converts a value into what the cursor has for it
   * @param state the target at the revision that the cursor reads
   */
  private Result scan(
      MergeCursor keys, UnaryOperator<ByteString> form, long sourceRevision, ClusterState state)
      throws InterruptedException {
    long targetRevision = state.revision();
    List<String> differences = new ArrayList<>();
    List<String> expired = new ArrayList<>();
    long keysWithoutLease = 0;
    long lastWrite = 0;
    try {
      long leasesUpTo = revisionOfLeases(state);
      while (differences.size() < KeyComparison.EXAMPLES && keys.advance()) {
        Page.Item item = keys.sourceItem();
        if (item != null) {
          lastWrite = Math.max(lastWrite, item.revision());
          keysWithoutLease += item.leased() ? 0 : 1;
        }
        if (keys.same() && item.revision() <= leasesUpTo) {
          continue;
        }
        ByteString key = target.root().concat(keys.suffix());
        // A put can change the lease of a key and keep its value.
        if (keys.same() && KeyLease.of(item).equals(recordedLease(key, targetRevision))) {
          continue;
        }
        if (item != null && keys.targetItem() == null && isSaved(key, item, form, targetRevision)) {
          continue;
        }
        if (item != null || !isLeased(key, keys.targetItem(), targetRevision)) {
          differences.add(KeyText.of(key));
        } else if (expired.size() < KeyComparison.EXAMPLES) {
          expired.add(KeyText.of(key));
        }
      }
    } catch (HistoryUnavailableException e) {
      return null;
    }
    Status status = Status.LAGGING;
    if (differences.isEmpty()) {
      status = expired.isEmpty() ? Status.EQUAL : Status.EQUAL_EXCEPT_EXPIRED_KEYS;
    }
    return new Result(
        status,
        sourceRevision,
        targetRevision,
        keys.takeCount(),
        keysWithoutLease,
        lastWrite,
        differences.isEmpty() ? expired : differences);
  }

  /**
   * Returns the source revision that the target's lease records describe, or {@link Long#MAX_VALUE}
   * if leases are not replicated or that revision is unknown.
   */
  private long revisionOfLeases(ClusterState state) throws InterruptedException {
    long revision = 0;
    if (state.checkpoint() != null) {
      revision = state.checkpoint().revision();
    } else if (state.record() != null) {
      revision = state.record().branch().revision();
    }
    ByteString key = leaseKeys().fact(target.isMirror() ? SourceFact.REVISION : SourceFact.SHIFT);
    KeyValue fact =
        Requests.ifAllowed(() -> target.etcd().get("reading the source's revision", key, 0));
    return revision > 0 && fact != null && fact.getVersion() > 0 ? revision : Long.MAX_VALUE;
  }

  private KeyLease recordedLease(ByteString key, long targetRevision) throws InterruptedException {
    LeaseRecord record = LeaseRecord.decode(leaseRecord(key, targetRevision).getValue());
    return record == null ? KeyLease.NONE : record.lease();
  }

  /**
   * Returns whether a key of the target has a lease record, or a promotion has given it a lease.
   */
  private boolean isLeased(ByteString key, Page.Item item, long targetRevision)
      throws InterruptedException {
    return item.leased() || leaseRecord(key, targetRevision).getVersion() > 0;
  }

  /**
   * Returns whether an interrupted promotion has deleted a key of the target, and has saved the
   * value that the source has.
   */
  private boolean isSaved(
      ByteString key, Page.Item sourceItem, UnaryOperator<ByteString> form, long targetRevision)
      throws InterruptedException {
    LeaseRecord record = LeaseRecord.decode(leaseRecord(key, targetRevision).getValue());
    return record != null
        && record.savedValue() != null
        && sourceItem.value().equals(form.apply(record.savedValue()));
  }

  private KeyValue leaseRecord(ByteString key, long targetRevision) throws InterruptedException {
    return target.etcd().get("reading a lease record", leaseKeys().record(key), targetRevision);
  }

  private LeaseKeys leaseKeys() {
    return LeaseKeys.of(target.checkpointKey(), target.config().appliedPrefix());
  }

  private static Result notCompared(long targetRevision) {
    return new Result(Status.LAGGING, 0, targetRevision, 0, 0, 0, List.of());
  }
}
