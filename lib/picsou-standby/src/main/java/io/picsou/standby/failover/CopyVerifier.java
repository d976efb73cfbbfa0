package io.picsou.standby.failover;

import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.client.scan.ResumingComparison;
import io.picsou.etcd.client.scan.ResumingComparison.End;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import java.util.List;

/**
 * Verifies key by key that a target has caught up with a revision of its source, while clients
 * write. A key that was found equal is not read again, neither after a compaction nor while the
 * target lags in a later key. Not thread-safe.
 */
public final class CopyVerifier {
  private final Site source;
  private final Site target;
  private final RoleStore targetStore;
  private final ProgressListener progress;

  /** The unfinished comparison, or null. */
  private ResumingComparison comparison;

  /** The source revision that it verifies. */
  private long goal;

  /** The mod revisions of the keys that it has passed in the target exceed this. */
  private long floor;

  /** The revision of the target that it has read last. */
  private long targetRevision;

  /** The outcome of a verification. */
  public enum Status {
    EQUAL,
    /** The only differences found are leased keys that the source no longer has. */
    EQUAL_EXCEPT_EXPIRED_KEYS,
    /** The target may still catch up. */
    LAGGING,
    /** The target differs from the source at the revision of its own checkpoint. */
    CORRUPT
  }

  /**
   * The result of one verification.
   *
   * @param keys how many keys the source has, if the target is equal
   * @param differences examples of keys that differ, if the target is corrupt
   */
  public record Result(Status status, long keys, List<String> differences) {
    private static final Result LAGGING = new Result(Status.LAGGING, 0, List.of());
  }

  public CopyVerifier(Site source, Site target, ProgressListener progress) {
    this.source = source;
    this.target = target;
    this.targetStore = new RoleStore(target);
    this.progress = progress;
  }

  /**
   * Checks whether the target has each key as it was at the given source revision or a later one.
   */
  public Result verify(long sourceRevision) throws InterruptedException {
    while (true) {
      ClusterState state = targetStore.read(source).state();
      Checkpoint checkpoint = state.checkpoint();
      if (checkpoint == null || checkpoint.isIncomplete()) {
        comparison = null;
        return Result.LAGGING;
      }
      if (comparison == null || goal != sourceRevision || state.revision() < targetRevision) {
        comparison = new KeyComparison(source, target).resuming(progress);
        goal = sourceRevision;
        floor = state.revision();
      }
      targetRevision = state.revision();
      long before = comparison.sourceKeys();
      // The checkpoint of an idle writer can lag although no replicated key differs.
      End end = advance(Math.max(goal, checkpoint.revision()), state);
      if (end == End.COMPACTED && comparison.sourceKeys() == before) {
        end = advance(ResumingComparison.CURRENT_REVISION, state);
      }
      if (end == End.FINISHED) {
        return finish(Status.EQUAL, List.of());
      }
      if (end == End.STOPPED) {
        return compareAtCheckpoint(state);
      }
      if (comparison.sourceKeys() == before) {
        return Result.LAGGING;
      }
    }
  }

  /**
   * Records what a verification with the status {@code EQUAL} has shown of the target's mod
   * revisions.
   */
  public void recordFloor() throws InterruptedException {
    target.recordFloor(floor, goal);
  }

  /** Continues up to the first key that differs. */
  private End advance(long sourceRevision, ClusterState state) throws InterruptedException {
    KeyJudge judge = new KeyJudge(target, state, state.revision());
    return comparison.run(
        sourceRevision,
        state.revision(),
        key -> {
          if (key.targetItem() != null) {
            floor = Math.min(floor, key.targetRevision() - 1);
          }
          return judge.accepts(key);
        });
  }

  /** Tells a target that lags from one that is corrupt. */
  private Result compareAtCheckpoint(ClusterState state) throws InterruptedException {
    Checkpoint checkpoint = state.checkpoint();
    if (checkpoint.revision() == 0) {
      return Result.LAGGING;
    }
    KeyJudge judge = new KeyJudge(target, state, state.revision());
    // If lag explains the first key, the others are compared when the target has caught up.
    comparison
        .fork()
        .run(
            checkpoint.revision(),
            state.revision(),
            key -> judge.accepts(key) ? judge.status() != Status.EQUAL : !judge.hasSeenEnough());
    return judge.examples().isEmpty() ? Result.LAGGING : finish(Status.CORRUPT, judge.examples());
  }

  private Result finish(Status status, List<String> differences) {
    Result result = new Result(status, comparison.sourceKeys(), differences);
    comparison = null;
    return result;
  }
}
