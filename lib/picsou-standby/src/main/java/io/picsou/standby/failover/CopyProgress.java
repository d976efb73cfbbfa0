package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import java.util.Optional;

/**
 * How far a sink has got with a snapshot of its source. Clients may keep writing, so the numbers
 * are estimates, and decide nothing. Immutable.
 *
 * @param copied how many of the source's keys the sink has passed
 * @param total how many keys the source has
 */
public record CopyProgress(long copied, long total) {
  private static final String COUNTING = "counting keys";

  /** Returns the progress, unless the standby is complete and applies at most a paced snapshot. */
  public static Optional<CopyProgress> read(Site primary, Site standby)
      throws InterruptedException {
    ClusterState state = new RoleStore(standby).read(primary).state();
    if (standby.isMirror() || !state.hasOwnCheckpoint()) {
      return Optional.empty();
    }
    Checkpoint checkpoint = state.checkpoint();
    SnapshotMarker marker = markerAt(primary, standby, checkpoint.revision());
    if (marker != null
        && ((marker.isPaced() && !checkpoint.isIncomplete())
            || hasAppliedLastChunk(standby, checkpoint))) {
      return Optional.empty();
    }
    KeyIntervals keys = primary.replicatedKeys();
    if (marker != null && !marker.isEnd()) {
      long copied =
          marker.from().isEmpty()
              ? 0
              : count(primary, keys.within(new KeyInterval(ByteString.EMPTY, marker.from())));
      return Optional.of(new CopyProgress(copied, copied + count(primary, marker.keysOf(keys))));
    }
    if (marker != null || !checkpoint.isIncomplete()) {
      return Optional.empty();
    }
    // Without the marker, the standby's own keys are the best estimate.
    long total = count(primary, keys);
    long copied = checkpoint.position() == 0 ? 0 : Math.min(total, count(standby, keys));
    return Optional.of(new CopyProgress(copied, total));
  }

  /**
   * Returns whether an incomplete standby has reached a paced snapshot that the primary has not
   * finished.
   */
  public static boolean isPaced(Site primary, Site standby) throws InterruptedException {
    ClusterState state = new RoleStore(standby).read(primary).state();
    KeyValue stored =
        Requests.ifAllowed(() ->
            primary
                .etcd()
                .get("reading the snapshot marker", standby.sinkKeys().snapshotMarker(), 0));
    if (stored == null
        || !state.hasOwnCheckpoint()
        || !SnapshotMarker.isPacing(stored.getValue())) {
      return false;
    }
    long revision = state.checkpoint().revision();
    return revision == 0
        || revision >= SnapshotMarker.find(stored.getValue()).map(SnapshotMarker::start).orElse(0L);
  }

  /** The entry that ends a snapshot has no changes, so a sink may take long to record it. */
  private static boolean hasAppliedLastChunk(Site standby, Checkpoint checkpoint)
      throws InterruptedException {
    KeyValue state =
        standby.etcd().get("reading the state of the copy", standby.sinkKeys().state(), 0);
    return !checkpoint.isIncomplete() && state.getModRevision() == checkpoint.writtenAt();
  }

  /** Returns the marker that the source had at a revision, or null if none can be read. */
  private static SnapshotMarker markerAt(Site primary, Site standby, long revision)
      throws InterruptedException {
    ByteString key = standby.sinkKeys().snapshotMarker();
    try {
      KeyValue stored =
          revision == 0
              ? null
              : Requests.ifAllowed(
                  () -> primary.etcd().get("reading the snapshot marker", key, revision));
      return stored != null && SnapshotMarker.isMarker(stored.getValue())
          ? SnapshotMarker.parse(stored.getValue())
          : null;
    } catch (HistoryUnavailableException e) {
      return null;
    }
  }

  private static long count(Site site, KeyIntervals keys) throws InterruptedException {
    long count = 0;
    for (KeyInterval each : keys.intervals()) {
      count += site.etcd().range(COUNTING, each.request().setCountOnly(true).build()).getCount();
    }
    return count;
  }

  /** Returns the share of the copied keys. It stays below 100 until the snapshot has ended. */
  public int percent() {
    return (int) Math.min(99, 100 * copied / Math.max(1, total));
  }
}
