package io.picsou.rsm.etcd;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.etcd.internal.request.NestedTransactions;
import java.util.List;

/**
 * Fits many operations into one etcd transaction.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class TxnNesting {
  private TxnNesting() {}

  public static List<RequestOp> within(int limit, List<RequestOp> operations) {
    return NestedTransactions.within(limit, operations);
  }
}
