package io.picsou.rsm.etcd.internal.promotion;

import static io.picsou.rsm.etcd.internal.request.Requests.delete;
import static io.picsou.rsm.etcd.internal.request.Requests.nested;
import static io.picsou.rsm.etcd.internal.request.Requests.put;
import static io.picsou.rsm.etcd.internal.request.Requests.writtenAt;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.client.LeaseClient;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.internal.lease.LeaseRecord;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Grants the recorded leases and attaches their keys. The process can be killed at any point and
 * run again, because the transaction that deletes a key, to create it again, saves its value in the
 * key's lease record. The records stay until the promotion ends, for its {@link Verification}. Only
 * one process may run at a time, so all transactions go through the {@link Ownership}. Not
 * thread-safe.
 */
final class LeaseRestorer {
  private static final int MAX_REGRANTS = 5;

  /** A bound for the bytes of one key's operations, without their keys and the value. */
  private static final int OPERATION_BYTES = 160;

  private final KvClient etcd;
  private final Ownership owner;
  private final Standby standby;
  private final LeaseKeys layout;
  private final PromotionPlan plan;
  private final RecordedLeases recorded;
  private LeaseIds ids;

  LeaseRestorer(KvClient etcd, Ownership owner, Standby standby, PromotionPlan plan) {
    this.etcd = etcd;
    this.owner = owner;
    this.standby = standby;
    this.layout = standby.leaseKeys();
    this.plan = plan;
    this.recorded = plan.leases();
  }

  void run() throws InterruptedException {
    if (recorded.keys().isEmpty()) {
      return;
    }
    ids = LeaseIds.readOrCreate(etcd, owner, standby);
    CreationOrder order = plan.order();
    for (List<LeasedKey> batch : batches(order.toDelete())) {
      owner.commit(
          "deleting keys that are out of order", batch.stream().map(this::saveAndDelete).toList());
    }
    grant(List.copyOf(recorded.ttls().keySet()));
    Set<ByteString> recreated = new HashSet<>();
    order.recreated().forEach(key -> recreated.add(key.key()));
    for (List<LeasedKey> round : order.rounds()) {
      for (List<LeasedKey> batch : batches(round)) {
        attach(batch, recreated);
      }
    }
  }

  /** Returns a bound for the size of the operations that delete or attach a key. */
  static int size(Standby standby, LeasedKey key) {
    int record = standby.leaseKeys().record(key.key()).size();
    return OPERATION_BYTES + record + 2 * key.key().size() + key.value().size();
  }

  private List<List<LeasedKey>> batches(List<LeasedKey> keys) {
    return plan.limits().batches(keys, key -> size(standby, key));
  }

  private RequestOp saveAndDelete(LeasedKey key) {
    ByteString saved = new LeaseRecord(key.lease(), key.value()).encode();
    return nested(
        TxnRequest.newBuilder()
            .addCompare(writtenAt(key.key(), key.modRevision()))
            .addSuccess(put(layout.record(key.key()), saved))
            .addSuccess(delete(key.key())));
  }

  /** Grants the leases with the longest TTLs first, so that short ones lose the least time. */
  private void grant(List<Long> sourceIds) throws InterruptedException {
    List<Long> sorted =
        sourceIds.stream()
            .sorted(Comparator.comparing(recorded.ttls()::get, Comparator.reverseOrder()))
            .toList();
    for (List<Long> window : Lists.partition(sorted, KvClient.MAX_IN_FLIGHT)) {
      Map<Long, Long> ttls = new LinkedHashMap<>();
      window.forEach(id -> ttls.put(ids.newId(id), recorded.ttls().get(id)));
      new LeaseClient(etcd).grant(ttls);
    }
  }

  private void attach(List<LeasedKey> batch, Set<ByteString> recreated)
      throws InterruptedException {
    List<RequestOp> operations =
        batch.stream().map(key -> attach(key, recreated.contains(key.key()))).toList();
    for (int regrants = 0; ; regrants++) {
      try {
        owner.commit("attaching keys to their leases", operations);
        return;
      } catch (RsmException e) {
        if (regrants == MAX_REGRANTS || !isLeaseExpired(e)) {
          throw e;
        }
        // A short lease has expired since it was granted.
        grant(batch.stream().map(key -> key.lease().id()).distinct().toList());
      }
    }
  }

  /** Returns whether a transaction failed because it puts a key with a lease that has ended. */
  static boolean isLeaseExpired(RsmException failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND;
  }

  /**
   * Returns the operation that attaches a key to its new lease. It does nothing if a client has
   * written the key in the meantime, or if the key is already attached. It writes the record again,
   * so that this stays valid and no longer holds a saved value.
   */
  private RequestOp attach(LeasedKey key, boolean recreated) {
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(key.key()).setLease(ids.newId(key.lease().id()));
    ByteString record = new LeaseRecord(key.lease(), null).encode();
    return nested(
        TxnRequest.newBuilder()
            .addCompare(writtenAt(key.key(), recreated ? 0 : key.modRevision()))
            .addSuccess(put(recreated ? put.setValue(key.value()) : put.setIgnoreValue(true)))
            .addSuccess(put(layout.record(key.key()), record)));
  }
}
