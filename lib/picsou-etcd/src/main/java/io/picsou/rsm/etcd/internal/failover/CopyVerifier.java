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
  private Result last;

  /** The outcome of a verification. */
  public enum Status {
    EQUAL,
    /** The target may still catch up. */
    LAGGING,
    /** The target differs from the source at the revision of its own checkpoint. */
    CORRUPT
  }

  /**
   * One comparison.
   *
   * @param keys how many keys of the source were read
   * @param lastWrite the newest revision in which one of them was written
   * @param differences some keys that differ; none if nothing could be compared
   */
  public record Result(
      Status status,
      long sourceRevision,
      long targetRevision,
      long keys,
      long lastWrite,
      List<String> differences) {

    private Result as(Status other) {
      return new Result(other, sourceRevision, targetRevision, keys, lastWrite, differences);
    }
  }

  public CopyVerifier(Site source, Site target) {
    this.source = source;
    this.target = target;
    this.targetStore = new RoleStore(target);
    this.comparison = new KeyComparison(source, target);
  }

  /** Whether the target equals the source at the given revision or a later one. */
  public Result verify(long sourceRevision) throws InterruptedException {
    ClusterState state = targetStore.read(source).state();
    Checkpoint checkpoint = state.checkpoint();
    if (checkpoint == null || checkpoint.isIncomplete()) {
      return notCompared(state.revision());
    }
    // An idle writer leaves its checkpoint behind the source although no replicated key differs.
    long revision = Math.max(sourceRevision, checkpoint.revision());
    Result result = compare(revision, state.revision());
    if (result.status() == Status.EQUAL || checkpoint.revision() == 0) {
      return result;
    }
    Result atCheckpoint = compare(checkpoint.revision(), state.revision());
    boolean differs =
        atCheckpoint.sourceRevision() == checkpoint.revision()
            && !atCheckpoint.differences().isEmpty();
    return differs ? atCheckpoint.as(Status.CORRUPT) : result;
  }

  /** Whether both sites are equal now, whatever the checkpoint says. */
  Result compareNow() throws InterruptedException {
    return compare(RoleStore.header(source).getRevision(), RoleStore.header(target).getRevision());
  }

  /** Falls back to the current revision of the source if the wanted one is compacted. */
  private Result compare(long sourceRevision, long targetRevision) throws InterruptedException {
    if (last == null
        || last.sourceRevision() != sourceRevision
        || last.targetRevision() != targetRevision) {
      Result result = scan(sourceRevision, targetRevision);
      if (result == null) {
        result = scan(RoleStore.header(source).getRevision(), targetRevision);
      }
      last = result == null ? notCompared(targetRevision) : result;
    }
    return last;
  }

  /** Stops after a few differences. Returns null if a revision cannot be read. */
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
