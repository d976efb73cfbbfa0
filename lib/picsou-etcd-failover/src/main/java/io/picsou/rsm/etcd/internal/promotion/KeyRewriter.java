package io.picsou.rsm.etcd.internal.promotion;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.promotion.PlainKeys.Outdated;
import io.picsou.rsm.etcd.internal.request.Requests;
import java.util.List;

/**
 * Writes keys again after the revision is raised, so that their mod revisions exceed all that
 * clients have seen at the source. Otherwise a compare-and-swap with such a revision could succeed
 * by chance. The requests carry no values, so they cannot change any. Stateless.
 */
final class KeyRewriter {
  /** More keys than this would lengthen the outage by more than about a minute. */
  static final int MAX_KEYS = 250_000;

  static final String DENIED = "this user may not write all keys";

  /** etcd commits concurrent transactions together, which saves round trips and disk writes. */
  private static final int IN_FLIGHT = 16;

  private KeyRewriter() {}

  /** Returns false if the user may not write all of the keys. */
  static boolean run(Ownership owner, RequestLimits limits, List<Outdated> keys)
      throws InterruptedException {
    try {
      for (List<List<Outdated>> window :
          Lists.partition(limits.batches(keys, KeyRewriter::size), IN_FLIGHT)) {
        owner.commitAll(
            "writing keys again",
            window.stream().map(batch -> Lists.transform(batch, KeyRewriter::rewrite)).toList());
      }
      return true;
    } catch (RsmException e) {
      if (Requests.isDenied(e)) {
        return false;
      }
      throw e;
    }
  }

  /** The value counts, because etcd stores it again and sends it to watchers. */
  private static int size(Outdated key) {
    return 2 * key.key().size() + key.valueBytes() + 48;
  }

  private static RequestOp rewrite(Outdated key) {

    return Requests.nested(
        TxnRequest.newBuilder()
            .addCompare(Requests.exists(key.key()))
            .addSuccess(Requests.rewrite(key.key())));
  }
}
