package io.picsou.rsm.etcd.internal.request;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Fits any number of operations into one atomic etcd transaction. etcd limits a transaction's
 * operations (--max-txn-ops) on every path of nested transactions, not in total: one with n nested
 * ones leaves each of them limit - n. So a few levels hold thousands of operations. Stateless.
 */
public final class NestedTransactions {
  private NestedTransactions() {}

  private static RequestOp nested(List<RequestOp> operations) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addAllSuccess(operations);
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  /**
   * As {@link #within}, beside comparisons, which count against the limit of nested transactions as
   * operations do. Null if so many comparisons leave no room.
   */
  public static List<RequestOp> beside(int comparisons, int limit, List<RequestOp> operations) {
    if (operations.size() <= limit || comparisons <= limit / 2) {
      return within(limit, operations);
    }
    int share = limit - comparisons;
    if (operations.size() > share * comparisons) {
      return null;
    }
    return Lists.partition(operations, share).stream().map(NestedTransactions::nested).toList();
  }

  /**
   * Arranges operations so that no path holds more than a limit; their order stays.
   *
   * @throws IllegalArgumentException if there are too many even so
   */
  public static List<RequestOp> within(int limit, List<RequestOp> operations) {
    if (operations.size() <= limit) {
      return operations;
    }
    int width = limit / 2;
    if (width == 0) {
      throw new IllegalArgumentException("too many operations for one transaction");
    }
    int share = (operations.size() + width - 1) / width;
    List<RequestOp> nested = new ArrayList<>(width);
    for (int from = 0; from < operations.size(); from += share) {
      List<RequestOp> part = operations.subList(from, Math.min(operations.size(), from + share));
      nested.add(nested(within(limit - width, part)));
    }
    return nested;
  }
}
