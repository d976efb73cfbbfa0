package io.picsou.etcd.client.keys;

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
    return inGroups(width, limit - width, operations);
  }

  /**
   * Distributes the operations over at most {@code width} nested transactions, in none of which a
   * path exceeds the limit. Their order is preserved.
   *
   * @throws IllegalArgumentException if they do not fit
   */
  public static List<RequestOp> inGroups(int width, int limit, List<RequestOp> operations) {
    if (width == 0) {
      throw new IllegalArgumentException("too many operations for one transaction");
    }
    int groupSize = Math.max(1, (operations.size() + width - 1) / width);
    List<RequestOp> nested = new ArrayList<>(width);
    for (List<RequestOp> group : Lists.partition(operations, groupSize)) {
      nested.add(Requests.nested(TxnRequest.newBuilder().addAllSuccess(within(limit, group))));
    }
    return nested;
  }
}
