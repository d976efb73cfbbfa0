package io.picsou.standby.promotion;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.etcd.replication.readiness.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Recovers the keys whose new leases have expired while a promotion was interrupted. It reads their
 * values from the standby's history, and saves them in their lease records, as if the promotion had
 * deleted them to create them again. A key that is compacted, or that does not fit, stays expired.
 */
record ExpiredKeys(KvClient etcd, Ownership owner, Standby standby, PromotionPlan plan) {
  /** The sizes of the values are unknown, so this bounds the memory. */
  private static final int IN_FLIGHT = 32;

  private static final String RECOVERING = "recovering keys that have expired";

  /**
   * Renews the leases of earlier attempts, and saves the keys of those that have expired.
   *
   * @param room the bytes by which the database may grow for that
   * @return whether the plan is out of date
   */
  boolean recover(LeaseKeeper keeper, long room, ProgressListener progress, Consumer<String> out)
      throws InterruptedException {
    LeaseIds ids = LeaseIds.read(etcd, standby);
    if (ids.revision() == 0) {
      return false;
    }
    Map<Long, Long> newLeases = plan.index().newLeases();
    plan.index()
        .in(LeasedKey.State.MISSING)
        .forEach(key -> newLeases.computeIfAbsent(key.lease().id(), ids::newId));
    keeper.adopt(etcd, newLeases.values());
    keeper.awaitRevocations(etcd);
    Manifest manifest = Manifest.decode(etcd.get(RECOVERING, standby.manifestKey(), 0).getValue());
    // Any other missing key was deleted by a client, which the verification reports.
    List<LeasedKey> expired =
        plan.index().in(LeasedKey.State.values()).stream()
            .filter(key -> key.state() == LeasedKey.State.MISSING || key.newLease() != 0)
            .filter(key -> !keeper.holds(newLeases.get(key.lease().id())))
            .filter(key -> manifest != null && manifest.isOlderThan(plan.index().recordedTtl(key)))
            .toList();
    if (expired.isEmpty() || plan.skips(Skip.LEASES)) {
      return !expired.isEmpty();
    }
    long left = room;
    // The other keys of their directories may have to be created again too.
    for (LeasedKey key : plan.index().in(LeasedKey.State.ATTACHED, LeasedKey.State.CREATED)) {
      left -= 2 * Storage.growth(2, LeaseRestorer.size(standby.leaseKeys().records(), key));
    }
    long done = 0;
    for (List<LeasedKey> window : Lists.partition(expired, IN_FLIGHT)) {
      left = save(window, ids.revision(), left);
      done += window.size();
      progress.onProgress(RECOVERING, done, expired.size());
    }
    if (left < 0) {
      out.accept(
          "warning: Keys have expired since an earlier attempt, and the quota has no room to recover all of them.");
    }
    return true;
  }

  /** Returns the room that is left, which is negative once a key has not fitted. */
  private long save(List<LeasedKey> keys, long revision, long room) throws InterruptedException {
    List<KeyValue> values = read(Lists.transform(keys, LeasedKey::key), revision);
    List<KeyValue> records =
        read(Lists.transform(keys, key -> standby.leaseKeys().record(key.key())), revision);
    List<List<RequestOp>> transactions = new ArrayList<>();
    long left = room;
    for (int i = 0; i < keys.size(); i++) {
      KeyValue before = values.get(i);
      KeyValue record = records.get(i);
      int size =
          LeaseRestorer.size(standby.leaseKeys().records(), keys.get(i))
              - keys.get(i).valueBytes()
              + before.getValue().size();
      long growth = 3 * Storage.growth(2, size);
      boolean wasLeased =
          before.getVersion() > 0 && before.getModRevision() <= record.getModRevision();
      left -= wasLeased ? growth : 0;
      if (wasLeased && left >= 0 && plan.limits().fits(size)) {
        ByteString saved = new LeaseRecord(keys.get(i).lease(), before.getValue()).encode();
        transactions.add(
            List.of(
                Requests.nested(
                    TxnRequest.newBuilder()
                        .addCompare(Requests.writtenAt(before.getKey(), 0))
                        .addSuccess(Requests.put(record.getKey(), saved)))));
      }
    }
    owner.commitAll(RECOVERING, transactions);
    return left;
  }

  /** A key has version 0 if it did not exist at the revision, or if that is compacted. */
  private List<KeyValue> read(List<ByteString> keys, long revision) throws InterruptedException {
    List<RangeRequest> requests =
        keys.stream()
            .map(key -> RangeRequest.newBuilder().setKey(key).setRevision(revision).build())
            .toList();
    return etcd.ranges(RECOVERING, requests).stream()
        .map(each -> each == null ? KeyValue.getDefaultInstance() : Requests.firstKey(each))
        .toList();
  }
}
