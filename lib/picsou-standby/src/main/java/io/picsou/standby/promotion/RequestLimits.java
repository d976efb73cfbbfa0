package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The size of the transactions that a standby accepts. etcd reports neither {@code --max-txn-ops}
 * nor {@code --max-request-bytes}, so they are probed with transactions whose condition never
 * holds. Not thread-safe.
 */
final class RequestLimits {
  /** The transaction that ends a promotion has this many conditions, and as many operations. */
  static final int MIN_OPS = 4;

  private static final int MAX_BATCH_BYTES = 128 << 10;
  private static final int MIN_BATCH_BYTES = 1 << 10;

  /** The operations on one key are a nested transaction with up to this many of them. */
  private static final int OPS_PER_KEY = 2;

  /** Allows for the owner's conditions, in addition to the keys that they share with a probe. */
  private static final int ENVELOPE_BYTES = 256;

  private static final int COMMIT_SAMPLES = 15;

  private final KvClient etcd;
  private final ByteString absentKey;
  private int ops;
  private int batchBytes = MAX_BATCH_BYTES;

  /** Assumes that the standby has the limits in its settings. */
  RequestLimits(KvClient etcd, Standby standby) {
    this.etcd = etcd;
    this.absentKey = standby.leaseKeys().promotion("absent");
    this.ops = standby.config().maxTxnOps();
  }

  /** Probes the limits of a standby, without changing it. */
  static RequestLimits probe(KvClient etcd, Standby standby) throws InterruptedException {
    RequestLimits limits = new RequestLimits(etcd, standby);
    while (!limits.acceptsBytes(limits.batchBytes) && limits.batchBytes > MIN_BATCH_BYTES) {
      limits.batchBytes /= 2;
    }
    while (limits.ops >= MIN_OPS && !limits.acceptsOps(limits.ops)) {
      limits.ops = limits.ops == MIN_OPS ? 0 : Math.max(MIN_OPS, limits.ops / 2);
    }
    return limits;
  }

  /** Returns whether {@code --max-txn-ops} is at least {@link #MIN_OPS}. */
  boolean hasEnoughOps() {
    return ops >= MIN_OPS;
  }

  /** Returns whether the standby accepts a transaction whose operations have this size. */
  boolean fits(int bytes) throws InterruptedException {
    return bytes <= batchBytes || acceptsBytes(bytes);
  }

  /** Returns the largest known {@code --max-txn-ops} that the standby allows. */
  int maxOps() {
    return ops;
  }

  /**
   * Measures the time of a commit, which includes the network and the members' disks. It creates no
   * revision.
   */
  Duration measureCommit() throws InterruptedException {
    long[] nanos = new long[COMMIT_SAMPLES];
    for (int i = 0; i < nanos.length; i++) {
      long start = System.nanoTime();
      etcd.call("measuring a commit", Requests.txn(List.of(writeWithoutEffect())));
      nanos[i] = System.nanoTime() - start;
    }
    Arrays.sort(nanos);
    return Duration.ofNanos(nanos[nanos.length / 2]);
  }

  /** Returns how many keys of a batch can share a nested transaction. It counts with its parent. */
  int keysPerGroup() {
    return Math.max(1, ops / 2 / OPS_PER_KEY);
  }

  /** Splits items into transactions. An item that exceeds the size of a batch gets its own. */
  <T> List<List<T>> batches(List<T> items, ToIntFunction<T> size) {
    List<List<T>> batches = new ArrayList<>();
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < items.size(); i++) {
      int next = size.applyAsInt(items.get(i));
      if (i > from && (i - from >= ops - OPS_PER_KEY || bytes + next > batchBytes)) {
        batches.add(items.subList(from, i));
        from = i;
        bytes = 0;
      }
      bytes += next;
    }
    if (from < items.size()) {
      batches.add(items.subList(from, items.size()));
    }
    return batches;
  }

  /** Returns whether the user may write the first and the last of some keys. */
  boolean mayWrite(List<ByteString> keys) throws InterruptedException {
    TxnRequest.Builder probe = TxnRequest.newBuilder().addCompare(neverHolds(0));
    try {
      for (int i = 0; i < keys.size(); i += Math.max(1, keys.size() - 1)) {
        probe.clearSuccess().addSuccess(Requests.rewrite(keys.get(i)));
        etcd.call("checking the permissions", probe.build());
      }
      return true;
    } catch (RsmException e) {
      if (Requests.isDenied(e)) {
        return false;
      }
      throw e;
    }
  }

  private boolean acceptsOps(int count) throws InterruptedException {
    return accepts(
        TxnRequest.newBuilder().addAllCompare(Collections.nCopies(count, neverHolds(0))));
  }

  /**
   * etcd checks the size only of transactions that write. This one has a deletion, because a put
   * counts against the quota even if it is not applied, and could raise the alarm.
   */
  private boolean acceptsBytes(int bytes) throws InterruptedException {
    return accepts(
        TxnRequest.newBuilder()
            .addCompare(neverHolds(bytes + ENVELOPE_BYTES))
            .addSuccess(writeWithoutEffect()));
  }

  RequestOp writeWithoutEffect() {
    return Requests.delete(absentKey);
  }

  /** Comparing the value of a key that does not exist always fails. */
  private Compare neverHolds(int bytes) {
    return Requests.value(
        absentKey, Compare.CompareResult.EQUAL, ByteString.copyFrom(new byte[bytes]));
  }

  private boolean accepts(TxnRequest.Builder probe) throws InterruptedException {
    try {
      etcd.call("checking the limits of a transaction", probe.build());
      return true;
    } catch (RsmException e) {
      if (EtcdErrors.exceedsLimit(Status.fromThrowable(e))) {
        return false;
      }
      throw e;
    }
  }
}
