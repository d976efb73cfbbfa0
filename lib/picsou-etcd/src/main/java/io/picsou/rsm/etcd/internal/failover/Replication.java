package io.picsou.rsm.etcd.internal.failover;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Connectors;
import io.picsou.rsm.etcd.internal.planner.Step.Side;
import java.util.List;

/**
 * The parts of a plan that depend on what replicates the keys. The defaults are those of
 * replication that the command does not manage, for which the planner plans no connector steps.
 */
public interface Replication {
  /** A link that was just registered. */
  record Link(String id, long baseRevision) {}

  /** Reads the sequence in the target's checkpoint. */
  interface Position {
    long read() throws InterruptedException;
  }

  /**
   * Observes the connectors of one direction.
   *
   * @param reader the side that they read
   */
  default Connectors observe(Side reader, ClusterState source, ClusterState target)
      throws InterruptedException {
    return Connectors.UNMANAGED;
  }

  /** Fails if the workers would refuse the connectors that read this side. */
  default void validate(Side reader) throws InterruptedException {}

  /** Removes the pair's connectors from all workers that answer. */
  default void removeConnectors() throws InterruptedException {}

  /** Registers stopped connectors for a new link from the source to the target. */
  default Link createConnectors() throws InterruptedException {
    throw new UnsupportedOperationException("this command does not manage connectors");
  }

  /** Gives the connectors their settings and starts them. */
  default void resumeConnectors() throws InterruptedException {}

  /**
   * The operations that write the checkpoint of a copy that has not begun.
   *
   * @param savedRevision the target's keys are saved up to this revision, and may be overwritten
   */
  default List<RequestOp> emptyCheckpoint(long savedRevision) throws InterruptedException {
    throw new UnsupportedOperationException("this command does not make copies");
  }

  /**
   * Called while the command waits for the target. Fails if replication has failed.
   *
   * @return false if replication certainly does not run, so that waiting is pointless
   */
  default boolean advance() throws InterruptedException {
    return true;
  }

  /** Fails unless replication keeps running. Called once the target is up to date. */
  default void requireRunning() throws InterruptedException {}

  /** Starts what is needed to deliver entries in transit. Returns false if none can arrive. */
  default boolean beginDrain() throws InterruptedException {
    return true;
  }

  /** Waits until the entries in transit are applied. Fails if received ones cannot be applied. */
  default void finishDrain(Position applied) throws InterruptedException {}
}
