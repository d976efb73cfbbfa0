package io.picsou.rsm.etcd.internal.request;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Fits a large number of operations into one atomic etcd transaction. etcd applies {@code
 * --max-txn-ops} to each path through nested transactions, and not to the total: a transaction with
 * n nested transactions leaves {@code limit - n} operations for each of them. A few levels
 * therefore hold thousands of operations.
 */
public final class NestedTransactions {
  private NestedTransactions() {}

  private static RequestOp nested(List<RequestOp> operations) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addAllSuccess(operations);
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  /**
   * Like {@link #within}, for a transaction that also has comparisons. etcd counts the larger of
   * the two numbers against the limit of nested transactions. Returns null if the comparisons leave
   * too little room.
   */
  public static List<RequestOp> withComparisons(
      int comparisons, int limit, List<RequestOp> operations) {
    if (operations.size() <= limit || comparisons <= limit / 2) {
      return within(limit, operations);
    }
    int groupSize = limit - comparisons;
    if (operations.size() > groupSize * comparisons) {
      return null;
    }
    return Lists.partition(operations, groupSize).stream().map(NestedTransactions::nested).toList();
  }

  /**
   * Nests the operations so that no path exceeds the limit. Their order is preserved.
   *
   * @throws IllegalArgumentException if they do not fit even with nesting
   */
  public static List<RequestOp> within(int limit, List<RequestOp> operations) {
    if (operations.size() <= limit) {
      return operations;
    }
    int width = limit / 2;
    if (width == 0) {
      throw new IllegalArgumentException("too many operations for one transaction");
    }
    int groupSize = (operations.size() + width - 1) / width;
    List<RequestOp> nested = new ArrayList<>(width);
    for (int from = 0; from < operations.size(); from += groupSize) {
      List<RequestOp> group =
          operations.subList(from, Math.min(operations.size(), from + groupSize));
      nested.add(nested(within(limit - width, group)));
    }
    return nested;
  }
}
