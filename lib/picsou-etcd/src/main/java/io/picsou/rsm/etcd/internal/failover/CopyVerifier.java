package io.picsou.rsm.etcd.internal.failover;

import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.SideBySide;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies key by key that a target equals its source. A checkpoint only chooses the revision to
 * compare with: it is never taken as proof. Not thread-safe.
 */
public final class CopyVerifier {
  private final Site source;
  private final Site target;
  private final RoleStore targetStore;
  private final KeyComparison comparison;
  private Result lastResult;

  /** The outcome of a verification. */
  public enum Status {
    EQUAL,
    /** The target may still catch up. */
    LAGGING,
    /** The target differs from the source at the revision of its own checkpoint. */
    CORRUPT
  }

  /**
   * The result of one comparison.
   *
   * @param keys how many keys of the source were read
   * @param lastWrite the highest mod revision of those keys
   * @param differences examples of keys that differ. The list is also empty if no comparison was
   *     possible
   */
  public record Result(
      Status status,
      long sourceRevision,
      long targetRevision,
      long keys,
      long lastWrite,
      List<String> differences) {

    private Result withStatus(Status other) {
      return new Result(other, sourceRevision, targetRevision, keys, lastWrite, differences);
    }
  }

  public CopyVerifier(Site source, Site target) {
    this.source = source;
    this.target = target;
    this.targetStore = new RoleStore(target);
    this.comparison = new KeyComparison(source, target);
  }

  /** Checks whether the target equals the source at the given revision or a later one. */
  public Result verify(long sourceRevision) throws InterruptedException {
    ClusterState state = targetStore.read(source).state();
    Checkpoint checkpoint = state.checkpoint();
    if (checkpoint == null || checkpoint.isIncomplete()) {
      return notCompared(state.revision());
    }
    // The checkpoint of an idle writer can lag although no replicated key differs.
    long revision = Math.max(sourceRevision, checkpoint.revision());
    Result result = compare(revision, state.revision());
    if (result.status() == Status.EQUAL || checkpoint.revision() == 0) {
      return result;
    }
    Result atCheckpoint = compare(checkpoint.revision(), state.revision());
    boolean differs =
        atCheckpoint.sourceRevision() == checkpoint.revision()
            && !atCheckpoint.differences().isEmpty();
    return differs ? atCheckpoint.withStatus(Status.CORRUPT) : result;
  }

  /** Compares the current revisions of both sites, regardless of the checkpoint. */
  Result compareNow() throws InterruptedException {
    return compare(RoleStore.header(source).getRevision(), RoleStore.header(target).getRevision());
  }

  /**
   * Compares the sites at the given revisions, and reuses the previous result if they are
   * unchanged. If the source revision is compacted, the current one is used instead.
   */
  private Result compare(long sourceRevision, long targetRevision) throws InterruptedException {
    if (lastResult == null
        || lastResult.sourceRevision() != sourceRevision
        || lastResult.targetRevision() != targetRevision) {
      Result result = scan(sourceRevision, targetRevision);
      if (result == null) {
        result = scan(RoleStore.header(source).getRevision(), targetRevision);
      }
      lastResult = result == null ? notCompared(targetRevision) : result;
    }
    return lastResult;
  }

  /**
   * Compares the keys until a few differences are found. Returns null if one of the revisions
   * cannot be read.
   */
  private Result scan(long sourceRevision, long targetRevision) throws InterruptedException {
    SideBySide keys = comparison.at(sourceRevision, targetRevision);
    List<String> differences = new ArrayList<>();
    long lastWrite = 0;
    try {
      while (differences.size() < KeyComparison.EXAMPLES && keys.advance()) {
        Page.Item item = keys.sourceItem();
        lastWrite = Math.max(lastWrite, item == null ? 0 : item.revision());
        if (!keys.same()) {
          differences.add(KeyText.of(target.root().concat(keys.rest())));
        }
      }
    } catch (LostPlaceException e) {
      return null;
    }
    Status status = differences.isEmpty() ? Status.EQUAL : Status.LAGGING;
    return new Result(
        status, sourceRevision, targetRevision, keys.takeCount(), lastWrite, differences);
  }

  private static Result notCompared(long targetRevision) {
    return new Result(Status.LAGGING, 0, targetRevision, 0, 0, List.of());
  }
}
