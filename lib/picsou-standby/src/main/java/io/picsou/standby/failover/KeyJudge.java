package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.standby.planner.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Decides whether a target has a key as its source has it, and collects examples of those that it
 * does not. A checkpoint only chooses the keys whose leases may differ. It is never taken as proof
 * of a value. Not thread-safe.
 */
final class KeyJudge {
  private final Site target;
  private final LeaseKeys leaseKeys;
  private final long targetRevision;
  private final long leasesUpTo;
  private final List<String> differences = new ArrayList<>();
  private final List<String> expired = new ArrayList<>();

  /**
   * Reads whether the target records leases.
   *
   * @param targetRevision the revision at which lease records are read, or 0 for the current one
   */
  KeyJudge(Site target, ClusterState state, long targetRevision) throws InterruptedException {
    this.target = target;
    this.leaseKeys = target.leaseKeys();
    this.targetRevision = targetRevision;
    this.leasesUpTo = revisionOfLeases(state);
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
    ByteString key = leaseKeys.fact(SourceFact.aboutRevisions(target.checkpointKey()));
    KeyValue fact =
        Requests.ifAllowed(() -> target.etcd().get("reading the source's revision", key, 0));
    return revision > 0 && fact != null && fact.getVersion() > 0 ? revision : Long.MAX_VALUE;
  }

  /** Returns whether {@link #accepts} holds without a request. */
  boolean isPlainlyEqual(MergeCursor key) {
    return key.same() && key.sourceItem().revision() <= leasesUpTo;
  }

  boolean accepts(MergeCursor key) throws InterruptedException {
    return isPlainlyEqual(key)
        || accepts(key.suffix(), key.sourceItem(), key.targetItem(), value -> value);
  }

  /**
   * Returns whether the target has a key as the source has it. An item is null if the key is
   * absent.
   *
   * @param form converts a value into what the items have for it
   */
  boolean accepts(
      ByteString suffix, Page.Item original, Page.Item copy, UnaryOperator<ByteString> form)
      throws InterruptedException {
    ByteString key = target.root().concat(suffix);
    if (original == null ? copy == null : isCopied(key, original, copy, form)) {
      return true;
    }
    boolean hasExpired =
        original == null && (copy.leased() || leaseRecord(key) != null || isGone(key));
    List<String> examples = hasExpired ? expired : differences;
    if (examples.size() < KeyComparison.EXAMPLES) {
      examples.add(KeyText.of(key));
    }
    return false;
  }

  private boolean isCopied(
      ByteString key, Page.Item original, Page.Item copy, UnaryOperator<ByteString> form)
      throws InterruptedException {
    if (copy == null) {
      // An interrupted promotion may have deleted the key, and saved its value.
      LeaseRecord record = leaseRecord(key);
      return record != null
          && record.savedValue() != null
          && original.value().equals(form.apply(record.savedValue()));
    }
    // A put can change the lease of a key and keep its value.
    return original.value().equals(copy.value())
        && (original.revision() <= leasesUpTo || KeyLease.of(original).equals(recordedLease(key)));
  }

  /** A key that expires is deleted with its record, which can happen between the reads of both. */
  private boolean isGone(ByteString key) throws InterruptedException {
    return target.etcd().get("reading a key", key, targetRevision).getVersion() == 0;
  }

  private KeyLease recordedLease(ByteString key) throws InterruptedException {
    LeaseRecord record = leaseRecord(key);
    return record == null ? KeyLease.NONE : record.lease();
  }

  private LeaseRecord leaseRecord(ByteString key) throws InterruptedException {
    return LeaseRecord.decode(
        target
            .etcd()
            .get("reading a lease record", leaseKeys.record(key), targetRevision)
            .getValue());
  }

  /** Returns whether further keys can change neither the status nor the examples. */
  boolean hasSeenEnough() {
    return differences.size() == KeyComparison.EXAMPLES;
  }

  CopyVerifier.Status status() {
    if (!differences.isEmpty()) {
      return CopyVerifier.Status.LAGGING;
    }
    return expired.isEmpty()
        ? CopyVerifier.Status.EQUAL
        : CopyVerifier.Status.EQUAL_EXCEPT_EXPIRED_KEYS;
  }

  List<String> examples() {
    return List.copyOf(differences.isEmpty() ? expired : differences);
  }
}
