package io.picsou.standby.pair.control;

import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Replication;
import java.util.function.LongSupplier;

/** What a repair sees of the etcd clusters of a {@link LinkModel}. */
final class ModelClusters implements Replication.Primary, Replication.Repairs {
  int snapshots;
  long compacted;
  long lastRevision = Long.MAX_VALUE;
  long repairedAt = -1;

  private final LongSupplier applied;

  ModelClusters(LongSupplier applied) {
    this.applied = applied;
  }

  @Override
  public void requestSnapshot(boolean isUrgent) {
    snapshots++;
  }

  @Override
  public boolean canReplayAfter(long revision) {
    return revision >= compacted;
  }

  @Override
  public long checkpointRevision() {
    return applied.getAsLong() + 1;
  }

  @Override
  public void requireHistory(long inTransit) {
    if (Math.max(inTransit, checkpointRevision()) > lastRevision) {
      throw RsmException.fatal("the primary has lost writes");
    }
  }

  @Override
  public boolean wasRepairedAt(long checkpoint) {
    return checkpoint == repairedAt;
  }

  @Override
  public void recordRepair(long checkpoint) {
    repairedAt = checkpoint;
  }
}
