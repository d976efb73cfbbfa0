package io.picsou.etcd.replication.write;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.keys.NestedTransactions;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import java.util.List;

/**
 * Builds atomic transactions that have many more conditions than etcd's {@code --max-txn-ops}. One
 * request can then carry thousands of keys, each protected against a concurrent write.
 *
 * <p>Conditions that do not fit at the top level go into nested transactions, the <em>guards</em>.
 * A failed condition normally affects only its own nested transaction. A guard's failure branch
 * therefore holds an invalid operation: a put with {@code ignore_value} of a key that does not
 * exist. etcd evaluates all conditions and validates all selected operations before it applies any,
 * so it rejects the whole request with "key not found".
 *
 * <p>The invalid operation must be a write. Members may skip the reads of a transaction if no
 * client waits for their response, so an invalid read could abort it on some members only.
 */
final class GuardedTransactions {
  /** With a smaller limit, a full set of guards would leave too little room for the writes. */
  private static final int SMALL_LIMIT = 32;

  private final int maxTxnOps;
  private final ByteString absentKeyPrefix;

  /** How many operations the top level has if there are guards. */
  private final int width;

  /** The limit within each of those operations: etcd subtracts the length of the enclosing list. */
  private final int nestedLimit;

  /**
   * @param absentKeyPrefix a prefix under which no key exists, but which the etcd user may write
   */
  GuardedTransactions(int maxTxnOps, ByteString absentKeyPrefix) {
    this.maxTxnOps = maxTxnOps;
    this.absentKeyPrefix = absentKeyPrefix;
    this.width = maxTxnOps / 2;
    this.nestedLimit = maxTxnOps - width;
  }

  /** Returns how many conditions a transaction can have: 2,048 with etcd's default limit. */
  int maxConditions() {
    if (maxTxnOps < SMALL_LIMIT) {
      return maxTxnOps;
    }
    // Half of the top level holds guards, and the other half the checkpoint and the writes.
    return (int) Math.min(Integer.MAX_VALUE, (long) (width / 2) * nestedLimit);
  }

  /**
   * Returns a transaction that applies all operations if all conditions hold, and none otherwise.
   * If a condition fails, either the response says so or {@link #wasAborted} recognizes the error.
   *
   * @param checkpointUnchanged is always evaluated first, and never causes an error
   * @param conditions at most {@link #maxConditions}
   * @throws IllegalArgumentException if the operations do not fit
   */
  TxnRequest build(
      Compare checkpointUnchanged,
      RequestOp putCheckpoint,
      List<Compare> conditions,
      List<RequestOp> operations) {
    TxnRequest.Builder txn =
        TxnRequest.newBuilder().addCompare(checkpointUnchanged).addSuccess(putCheckpoint);
    boolean isFlat = conditions.size() < maxTxnOps && operations.size() < maxTxnOps;
    boolean needsNoGuards = isFlat || conditions.size() < width;
    if (needsNoGuards) {
      return txn.addAllCompare(conditions)
          .addAllSuccess(NestedTransactions.within(maxTxnOps - 1, operations))
          .build();
    }
    List<List<Compare>> groups = Lists.partition(conditions, nestedLimit);
    for (int i = 0; i < groups.size(); i++) {
      txn.addSuccess(guard(i, groups.get(i)));
    }
    int remainingWidth = width - txn.getSuccessCount();
    return txn.addAllSuccess(NestedTransactions.inGroups(remainingWidth, nestedLimit, operations))
        .build();
  }

  /** Each guard needs its own absent key, because etcd rejects two puts of one key. */
  private RequestOp guard(int number, List<Compare> conditions) {
    PutRequest.Builder abort =
        PutRequest.newBuilder()
            .setKey(absentKeyPrefix.concat(ByteString.copyFromUtf8(Integer.toString(number))))
            .setIgnoreValue(true);
    return Requests.nested(
        TxnRequest.newBuilder().addAllCompare(conditions).addFailure(Requests.put(abort)));
  }

  /** Returns whether etcd rejected a transaction because a guard's condition failed. */
  static boolean wasAborted(RsmException failure) {
    return !failure.retriable()
        && EtcdErrors.contains(Status.fromThrowable(failure), "key not found");
  }
}
