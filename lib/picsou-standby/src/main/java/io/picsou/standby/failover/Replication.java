package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Connectors;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import io.picsou.standby.planner.Step.Side;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Performs the steps of a plan that depend on how keys are replicated, which is either by a mirror
 * or by connectors. {@link Executor} performs all other steps itself.
 *
 * <p>{@link #observe} is called for both directions whenever the clusters are observed, and {@link
 * #checkPlan} before each plan runs. The other methods are called in the following order, and a
 * plan skips those that it does not need.
 *
 * <ul>
 *   <li>For a new copy: {@link #validate}, {@link #removeConnectors}, {@link #createConnectors},
 *       {@link #resetCheckpointOperations}, {@link #resumeConnectors}, {@link #checkRunning}
 *       repeatedly, and {@link #requireRunning}.
 *   <li>For a planned switch: {@link #validate}, {@link #resumeConnectors}, {@link #checkRunning}
 *       repeatedly, and {@link #reverseLog}.
 *   <li>For the way back after it: {@link #continuation}, and then as for a new copy, with {@link
 *       #createConnectorsAfter} and without a reset of the checkpoint.
 *   <li>For a promotion without the source: {@link #beginDrain}, {@link #finishDrain}, and {@link
 *       #removeConnectors}.
 * </ul>
 *
 * <p>The default methods suit a command that manages no connectors. {@link #observe} then returns
 * {@link Connectors#UNMANAGED}, so the planner plans no connector steps.
 */
public interface Replication {
  /** Clients that have not written for this long are considered stopped. */
  Duration QUIET_PERIOD = Duration.ofSeconds(3);

  /**
   * A link whose connectors were just registered.
   *
   * @param id the link ID in the settings of its connectors
   * @param baseRevision the source revision just before the link's first entry
   */
  record Link(String id, long baseRevision) {}

  /**
   * The point from which replication can continue a promotion of its source.
   *
   * @param revision a revision of the source at which no client had written yet
   * @param checkpoint the value of the checkpoint of a complete copy at that revision
   * @param hasLeases whether leases are replicated
   */
  record Continuation(long revision, ByteString checkpoint, boolean hasLeases) {}

  /** What a handover needs of the primary's etcd cluster. */
  interface Primary {
    /**
     * Asks the source for a snapshot.
     *
     * @param isUrgent whether the standby may need it now. Otherwise it only lets new topics refill
     *     a standby later, and yields to new writes
     */
    void requestSnapshot(boolean isUrgent) throws InterruptedException;

    /** Whether a source would read every later revision, and not skip to a snapshot. */
    boolean canReplayAfter(long revision) throws InterruptedException;
  }

  /** What the repair of a link needs of both etcd clusters. */
  interface Repairs {
    /** Returns the primary's revision at the standby's checkpoint, or 0 if it is unknown. */
    long checkpointRevision() throws InterruptedException;

    /** Throws unless the primary has the standby's history, and a revision that a topic has had. */
    void requireHistory(long inTransit) throws InterruptedException;

    /**
     * Whether the link was last repaired at this checkpoint, and so has delivered nothing since.
     */
    boolean wasRepairedAt(long checkpoint) throws InterruptedException;

    void recordRepair(long checkpoint) throws InterruptedException;
  }

  /** The exclusive right to change a pair's connectors, which ends if a command is suspended. */
  interface Lock {
    /** Throws if the right has ended. The executor then plans the request again. */
    void requireHeld() throws InterruptedException;
  }

  /** Reads the sequence number of the last applied entry from the target's checkpoint. */
  interface Position {
    long read() throws InterruptedException;
  }

  /**
   * Observes the connectors of one direction.
   *
   * @param sourceSide the side that these connectors read from: {@code SOURCE} for the direction of
   *     the request, and {@code TARGET} for the reverse direction
   */
  default Connectors observe(Side sourceSide, ClusterState source, ClusterState target)
      throws InterruptedException {
    return Connectors.UNMANAGED;
  }

  /**
   * Replaces {@link #observe} for a promotion that has fenced replication, or that skips the drain.
   * It contacts no server.
   */
  default Connectors skipObservation(ClusterState target) {
    return Connectors.UNMANAGED;
  }

  /** Throws if a plan would change running replication in a way that is not safe. */
  default void checkPlan(Request request, List<Step> steps) throws InterruptedException {}

  /** Prints what {@link #resumeConnectors} would change in the plan that was checked last. */
  default void describeChanges() throws InterruptedException {}

  /**
   * Announces that this command has got the exclusive right to change the pair's connectors.
   *
   * @param lock must be checked before each change
   */
  default void onLocked(Lock lock) {}

  /** Throws if the workers would reject the connectors that read from the given side. */
  default void validate(Side sourceSide) throws InterruptedException {}

  /** Removes the pair's connectors from all reachable workers. */
  default void removeConnectors() throws InterruptedException {}

  /** Registers stopped connectors for a new link from the source to the target. */
  default Link createConnectors() throws InterruptedException {
    throw new UnsupportedOperationException("this command does not manage connectors");
  }

  /** Like {@link #createConnectors}, for a log that has begun already. */
  default Link createConnectorsAfter(long baseRevision) throws InterruptedException {
    throw new UnsupportedOperationException("this command does not manage connectors");
  }

  /** Returns the log that the end of a promotion is to begin. Fails if another log has its name. */
  default Optional<ReverseLog> reverseLog() throws InterruptedException {
    return Optional.empty();
  }

  /** Returns how to continue from the promotion that has ended at a revision of the source. */
  default Optional<Continuation> continuation(long promotedAt) throws InterruptedException {
    return Optional.empty();
  }

  /**
   * Updates the configuration of each connector that is out of date, and then starts the connector
   * if it is stopped or has failed.
   *
   * @return false if another command has changed the connectors since they were observed
   */
  default boolean resumeConnectors(Position applied) throws InterruptedException {
    return true;
  }

  /**
   * Waits until the workers have the connectors of {@link #resumeConnectors}, if somebody else
   * deploys them. No lock is held.
   */
  default void awaitDeployment() throws InterruptedException {}

  /**
   * Returns the names of the pair's earlier logs whose sinks this command cannot stop. A new copy
   * fences them.
   */
  default Set<String> formerLogs() throws InterruptedException {
    return Set.of();
  }

  /**
   * Returns the operations that reset the target's checkpoint to the start of a new copy. The
   * caller commits them in one transaction with the standby's role record.
   *
   * @param savedRevision the target revision at which its keys were saved to the rescue file. The
   *     copy may overwrite keys up to this revision, and treats later writes as foreign writes
   */
  default List<RequestOp> resetCheckpointOperations(long savedRevision)
      throws InterruptedException {
    throw new UnsupportedOperationException("this command does not make copies");
  }

  /**
   * Checks that replication can still advance the target, and throws if it has failed. This method
   * does not replicate anything itself. It is polled while the command waits for the target.
   *
   * @return false if replication is known not to be running, so that waiting is pointless
   */
  default boolean checkRunning() throws InterruptedException {
    return true;
  }

  /**
   * Throws unless replication is running and stays so. It is called once the target is up to date.
   */
  default void requireRunning() throws InterruptedException {}

  /**
   * Starts whatever is needed to deliver the entries in transit. Returns false if the caller need
   * not wait for new writes to end.
   */
  default boolean beginDrain() throws InterruptedException {
    return true;
  }

  /**
   * Waits until the entries in transit are applied. Throws if the target's side has received
   * entries that cannot be applied.
   *
   * @return false if new writes have arrived after all, so that the drain must be repeated
   */
  default boolean finishDrain(Position applied) throws InterruptedException {
    return true;
  }
}
