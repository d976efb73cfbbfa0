package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.promotion.Promotion;
import io.picsou.rsm.etcd.internal.promotion.Standby;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import java.util.List;
import java.util.function.Consumer;

/**
 * Prepares a fenced standby for the clients of the old primary.
 *
 * @param checkpointKey where the standby's checkpoint is, or was before the fence
 * @param position what the checkpoint held: the revision of a mirror, or the sequence of a sink
 * @param sourceRevision the current revision of the old primary; 0 if it is lost
 */
record ClientHandover(Site standby, ByteString checkpointKey, long position, long sourceRevision) {
  /** Runs between the fence and the role {@code primary}. It is repeated after an interruption. */
  void run(Consumer<String> out) throws InterruptedException {
    Promotion.prepareClients(range(), out);
  }

  /** The lines of a dry run that say how ready the standby is. */
  List<String> readiness() throws InterruptedException {
    return Promotion.readiness(range());
  }

  private Standby range() {
    KeyIntervals keys = standby.scope().keys().without(standby.reserved().prefixes());
    return new Standby(standby.config(), checkpointKey, keys, position, sourceRevision);
  }
}
