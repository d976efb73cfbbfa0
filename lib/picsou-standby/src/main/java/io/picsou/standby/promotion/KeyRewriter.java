package io.picsou.standby.promotion;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.rsm.RsmException;
import io.picsou.standby.promotion.PlainKeys.Outdated;
import java.util.List;
import java.util.function.Function;

/**
 * Writes keys again after the revision is raised, so that their mod revisions exceed all that
 * clients have seen at the source. Otherwise a compare-and-swap with such a revision could succeed
 * by chance. The requests carry no values, so they cannot change any. Stateless.
 *
 * <p>A promotion refuses instead if the user may not write all these keys, or if they would leave
 * less than a tenth of a known quota.
 */
final class KeyRewriter {
  /** More keys than this would lengthen the outage by more than about a minute. */
  static final int MAX_KEYS = 250_000;

  static final String DENIED = "this user may not write all keys";

  /** etcd commits concurrent transactions together, which saves round trips and disk writes. */
  private static final int IN_FLIGHT = 16;

  private KeyRewriter() {}

  /** Returns false if the user may not write all of the keys. */
  static boolean run(
      Ownership owner, RequestLimits limits, List<Outdated> keys, ProgressListener progress)
      throws InterruptedException {
    boolean hasMissedKey = false;
    long done = 0;
    try {
      for (List<List<Outdated>> window :
          Lists.partition(limits.batches(keys, KeyRewriter::size), IN_FLIGHT)) {
        // A condition costs each member another read of the key, and is rarely needed.
        hasMissedKey = hasMissedKey || !tryWithoutConditions(owner, window);
        if (hasMissedKey) {
          commit(owner, window, KeyRewriter::rewriteIfPresent);
        }
        done += window.stream().mapToInt(List::size).sum();
        progress.onProgress("writing keys again", done, keys.size());
      }
      return true;
    } catch (RsmException e) {
      if (Requests.isDenied(e)) {
        return false;
      }
      throw e;
    }
  }

  /** Returns false if etcd has rejected a transaction because one of its keys is gone. */
  private static boolean tryWithoutConditions(Ownership owner, List<List<Outdated>> batches)
      throws InterruptedException {
    try {
      commit(owner, batches, key -> Requests.rewrite(key.key()));
      return true;
    } catch (RsmException e) {
      if (e.retriable() || !EtcdErrors.contains(Status.fromThrowable(e), "key not found")) {
        throw e;
      }
      return false;
    }
  }

  private static void commit(
      Ownership owner, List<List<Outdated>> batches, Function<Outdated, RequestOp> write)
      throws InterruptedException {
    owner.commitAll(
        "writing keys again",
        batches.stream().map(batch -> batch.stream().map(write).toList()).toList());
  }

  /** The value counts, because etcd stores it again and sends it to watchers. */
  private static int size(Outdated key) {
    return 2 * key.key().size() + key.valueBytes() + 48;
  }

  private static RequestOp rewriteIfPresent(Outdated key) {

    return Requests.nested(
        TxnRequest.newBuilder()
            .addCompare(Requests.exists(key.key()))
            .addSuccess(Requests.rewrite(key.key())));
  }
}
