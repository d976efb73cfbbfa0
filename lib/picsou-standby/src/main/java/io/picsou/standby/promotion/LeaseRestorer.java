package io.picsou.standby.promotion;

import static io.picsou.etcd.client.keys.Requests.delete;
import static io.picsou.etcd.client.keys.Requests.nested;
import static io.picsou.etcd.client.keys.Requests.put;
import static io.picsou.etcd.client.keys.Requests.writtenAt;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.NestedTransactions;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.rsm.RsmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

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

  /** etcd commits concurrent transactions together, which saves round trips and disk writes. */
  private static final int IN_FLIGHT = 8;

  /**
   * A check of {@link LargeLeases} counts as this many bytes of a batch. The transactions in flight
   * then take etcd less than a second, so they do not delay the renewal of the ownership.
   */
  private static final int BYTES_PER_CHECK = 3;

  private static final String ATTACHING = "attaching keys to their leases";

  private final KvClient etcd;
  private final Ownership owner;
  private final Standby standby;
  private final ByteString records;
  private final PromotionPlan plan;
  private final LargeLeases large;
  private final LeaseKeeper keeper;
  private final KeyReader reader;
  private final ProgressListener progress;

  /** The new IDs of the leases that were granted, by their IDs at the source. */
  private final Map<Long, Long> granted;

  /** The source IDs of the leases that are granted next, in the order of their first use. */
  private final Set<Long> upcoming = new LinkedHashSet<>();

  private LeaseIds ids;
  private long done;
  private long total;
  private boolean isAsPlanned = true;

  LeaseRestorer(
      KvClient etcd,
      Ownership owner,
      Standby standby,
      PromotionPlan plan,
      LargeLeases large,
      LeaseKeeper keeper,
      ProgressListener progress) {
    this.etcd = etcd;
    this.owner = owner;
    this.standby = standby;
    this.records = standby.leaseKeys().records();
    this.plan = plan;
    this.large = large;
    this.keeper = keeper;
    this.granted = plan.index().newLeases();
    this.reader = new KeyReader(etcd, plan.limits());
    this.progress = progress;
  }

  /** Returns whether etcd has confirmed that each key got its lease, with its planned value. */
  boolean run(Verification verification) throws InterruptedException {
    if (plan.leases().keys().isEmpty()) {
      return true;
    }
    ids = LeaseIds.readOrCreate(etcd, owner, standby);
    List<LeasedKey> toDelete = plan.order().toDelete();
    done = plan.leases().finished().size();
    total =
        done
            + toDelete.size()
            + plan.leases().keys().size()
            + plan.order().recreated().stream().filter(large::isDeferred).count();
    for (List<List<LeasedKey>> window : windows(toDelete, IN_FLIGHT, key -> size(records, key))) {
      Map<ByteString, ByteString> values = values(window, /* areSaved= */ false);
      commit(
          "deleting keys that are out of order",
          window,
          plan.limits().keysPerGroup(),
          (txn, key) -> saveAndDelete(txn, key, values.get(key.key())));
    }
    plan.order().rounds().stream()
        .flatMap(round -> round.keys().stream())
        .filter(key -> !large.isDeferred(key))
        .map(key -> key.lease().id())
        .filter(id -> !granted.containsKey(id))
        .forEach(upcoming::add);
    for (CreationOrder.Round round : plan.order().rounds()) {
      if (round.write() == CreationOrder.Write.ATTACH) {
        attachExisting(round.keys().stream().filter(key -> !large.isDeferred(key)).toList());
      } else {
        create(round);
      }
    }
    for (List<Long> window : Iterables.partition(large.deferred().keySet(), IN_FLIGHT)) {
      // If a bulk transaction reached a lease that has its keys already, the checks would block
      // etcd
      // for minutes. So it is sent only once, and for an ID that no delayed request can have.
      window.forEach(id -> granted.put(id, ids.unusedId(id)));
      grant(window);
      for (long id : window) {
        attachLargeLease(large.deferred().get(id), granted.get(id), verification);
      }
    }
    return isAsPlanned;
  }

  private void create(CreationOrder.Round round) throws InterruptedException {
    // Neither a concurrent transaction nor the retry of a group keeps its place in the order.
    boolean isOrdered = round.write() == CreationOrder.Write.CREATE_IN_ORDER;
    for (List<List<LeasedKey>> window :
        windows(round.keys(), isOrdered ? 1 : IN_FLIGHT, this::attachmentCost)) {
      attach(
          window,
          isOrdered ? 1 : plan.limits().keysPerGroup(),
          values(window, /* areSaved= */ true));
    }
  }

  private void attachExisting(List<LeasedKey> keys) throws InterruptedException {
    for (List<List<LeasedKey>> window : windows(keys, IN_FLIGHT, this::attachmentCost)) {
      attach(window, plan.limits().keysPerGroup(), Map.of());
    }
  }

  /**
   * A bulk transaction has no room for conditions, so the keys are read just before it, unless it
   * is proven that nobody else has written them. It keeps their values, and the verification
   * reports a write that comes in between.
   */
  private void attachLargeLease(List<LeasedKey> planned, long lease, Verification verification)
      throws InterruptedException {
    List<LeasedKey> keys = isAsPlanned && verification.holdsSoFar() ? planned : readAgain(planned);
    int attached = large.bulkSize(keys);
    while (attached > 0 && !tryBulk(keys.subList(0, attached), lease)) {
      attached /= 2;
    }
    done += attached;
    progress.onProgress("restoring leases", done, total);
    if (attached < keys.size()) {
      // The conditions need the current mod revisions.
      attachExisting(readAgain(keys.subList(attached, keys.size())));
    }
  }

  /** Returns those of the keys that still get a lease. */
  private List<LeasedKey> readAgain(List<LeasedKey> planned) throws InterruptedException {
    List<LeasedKey> keys = new ArrayList<>();
    new LeaseReader(etcd, standby, plan.limits())
        .read(
            Lists.transform(planned, LeasedKey::key),
            key -> {
              if (key.isValid() && !key.isDeleted()) {
                keys.add(key.withoutValue());
              }
            });
    isAsPlanned &= Checksum.of(keys).equals(Checksum.of(planned));
    return keys;
  }

  /** Returns false if the keys exceed a limit of etcd, or if one of them or the lease is gone. */
  private boolean tryBulk(List<LeasedKey> keys, long lease) throws InterruptedException {
    List<RequestOp> puts =
        keys.stream()
            .map(key ->
                put(PutRequest.newBuilder().setKey(key.key()).setLease(lease).setIgnoreValue(true)))
            .toList();
    try {
      owner.commitOnce(ATTACHING, NestedTransactions.within(plan.limits().maxOps(), puts));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    } catch (RsmException e) {
      Status status = Status.fromThrowable(e);
      if (!e.retriable()
          && (EtcdErrors.exceedsLimit(status) || EtcdErrors.contains(status, "not found"))) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Returns a bound for the size of the operations that delete or attach a key.
   *
   * @param records the prefix of the lease records
   */
  static int size(ByteString records, LeasedKey key) {
    return OPERATION_BYTES + records.size() + 3 * key.key().size() + key.valueBytes();
  }

  /** Splits keys into transactions, and these into groups that are sent at once. */
  private List<List<List<LeasedKey>>> windows(
      List<LeasedKey> keys, int inFlight, ToIntFunction<LeasedKey> cost) {
    return Lists.partition(plan.limits().batches(keys, cost), inFlight);
  }

  private int attachmentCost(LeasedKey key) {
    return size(records, key) + (awaitsBulk(key) ? 0 : BYTES_PER_CHECK * large.checksFor(key));
  }

  private boolean awaitsBulk(LeasedKey key) {
    return large.isDeferred(key) && !granted.containsKey(key.lease().id());
  }

  /**
   * Returns the values of keys, and reads those that are not cached.
   *
   * @param areSaved whether the keys were deleted. The result may then lack one that a client has
   *     changed before that
   */
  private Map<ByteString, ByteString> values(List<List<LeasedKey>> window, boolean areSaved)
      throws InterruptedException {
    Map<ByteString, ByteString> values = new HashMap<>();
    List<LeasedKey> uncached = new ArrayList<>();
    for (LeasedKey key : Iterables.concat(window)) {
      if (key.value() == null) {
        uncached.add(key);
      } else {
        values.put(key.key(), key.value());
      }
    }
    reader.read(
        uncached,
        key -> areSaved ? records.concat(key.key()) : key.key(),
        (key, found) -> {
          ByteString value = areSaved ? savedValue(found) : found.getValue();
          isAsPlanned &= value != null && Checksum.hash(key.key(), value) == key.hash();
          values.put(key.key(), value);
        });
    return values;
  }

  private static ByteString savedValue(KeyValue stored) {
    LeaseRecord record = LeaseRecord.decode(stored.getValue());
    return record == null ? null : record.savedValue();
  }

  /** The condition also proves that the value, whenever it was read, is still that of the key. */
  private void saveAndDelete(TxnRequest.Builder txn, LeasedKey key, ByteString value) {
    ByteString saved = new LeaseRecord(key.lease(), value).encode();
    txn.addCompare(writtenAt(key.key(), key.modRevision()))
        .addSuccess(put(records.concat(key.key()), saved))
        .addSuccess(delete(key.key()));
  }

  /** Adds the condition and the operations for a key to a transaction. */
  private interface Change {
    void addTo(TxnRequest.Builder txn, LeasedKey key);
  }

  /**
   * Changes each key whose condition holds. Keys share a nested transaction, which is cheaper for
   * etcd, until a condition fails.
   */
  private void commit(String what, List<List<LeasedKey>> window, int groupSize, Change change)
      throws InterruptedException {
    isAsPlanned = isAsPlanned && tryCommit(what, window, groupSize, change);
    if (!isAsPlanned) {
      tryCommit(what, window, 1, change);
    }
    done += window.stream().mapToInt(List::size).sum();
    progress.onProgress("restoring leases", done, total);
  }

  /** Returns whether all conditions have held. */
  private boolean tryCommit(String what, List<List<LeasedKey>> window, int groupSize, Change change)
      throws InterruptedException {
    List<List<RequestOp>> transactions = new ArrayList<>();
    for (List<LeasedKey> batch : window) {
      List<RequestOp> groups = new ArrayList<>();
      for (List<LeasedKey> group : Lists.partition(batch, groupSize)) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        group.forEach(key -> change.addTo(txn, key));
        groups.add(nested(txn));
      }
      transactions.add(groups);
    }
    return owner.send(what, transactions).stream()
        .flatMap(each -> each.getResponsesList().stream())
        .allMatch(each -> each.getResponseTxn().getSucceeded());
  }

  private void grant(List<Long> sourceIds) throws InterruptedException {
    for (List<Long> window : Lists.partition(sourceIds, KvClient.MAX_IN_FLIGHT)) {
      Map<Long, Long> ttls = new LinkedHashMap<>();
      window.forEach(
          id -> ttls.put(granted.computeIfAbsent(id, ids::newId), plan.leases().ttls().get(id)));
      keeper.grant(etcd, ttls);
      window.forEach(upcoming::remove);
    }
  }

  /** Attaches keys, and creates those for which there is a value. */
  private void attach(
      List<List<LeasedKey>> window, int groupSize, Map<ByteString, ByteString> values)
      throws InterruptedException {
    List<Long> leases =
        window.stream()
            .flatMap(List::stream)
            .filter(key -> !awaitsBulk(key))
            .map(key -> key.lease().id())
            .distinct()
            .toList();
    // Concurrent grants share their disk writes, so the leases of later rounds come along.
    while (leases.stream().anyMatch(upcoming::contains)) {
      grant(upcoming.stream().limit(KvClient.MAX_IN_FLIGHT).toList());
    }
    for (int regrants = 0; ; regrants++) {
      try {
        commit(ATTACHING, window, groupSize, (txn, key) -> attach(txn, key, values.get(key.key())));
        return;
      } catch (RsmException e) {
        if (regrants == MAX_REGRANTS || !isLeaseExpired(e)) {
          throw e;
        }
        // A short lease has expired since it was granted.
        grant(leases);
      }
    }
  }

  /**
   * Attaches a key to its new lease. It does nothing if a client has written the key in the
   * meantime, or if the key is already attached. If it creates the key, it writes the record again,
   * so that this stays valid and no longer holds a saved value.
   *
   * @param value null unless the key is created
   */
  private void attach(TxnRequest.Builder txn, LeasedKey key, ByteString value) {
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(key.key())
            .setLease(awaitsBulk(key) ? 0 : granted.get(key.lease().id()));
    if (value == null) {
      txn.addCompare(writtenAt(key.key(), key.modRevision()))
          .addSuccess(put(put.setIgnoreValue(true)));
    } else {
      txn.addCompare(writtenAt(key.key(), 0))
          .addSuccess(put(put.setValue(value)))
          .addSuccess(put(records.concat(key.key()), new LeaseRecord(key.lease(), null).encode()));
    }
  }

  /** Returns whether a transaction failed because it puts a key with a lease that has ended. */
  static boolean isLeaseExpired(RsmException failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND;
  }
}
