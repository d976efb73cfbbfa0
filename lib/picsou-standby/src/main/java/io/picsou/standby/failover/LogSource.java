package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.RestoreGuard;
import java.util.List;

/** The requests of a command to the etcd cluster that a link's log is read from. */
public record LogSource(EtcdCaller etcd, SinkKeys keys) implements Replication.Primary {
  /** As the value of the snapshot marker, this requests a snapshot. */
  private static final ByteString BEGIN = ByteString.copyFromUtf8("begin");

  /** Sources skip a backlog of twice this size. The other half is for writes during a handover. */
  static final long MAX_REPLAY = ClusterWatch.MAX_LAG_REVISIONS / 2;

  /** A chunk of this size takes a sink two transactions, if its keys are of a usual size. */
  private static final int LARGE_CHUNK_BYTES = 900 << 10;

  /**
   * Requests the first snapshot of a new log, and returns the log's base revision. Each chunk costs
   * every replica several requests, so the chunks are large if the topics allow that.
   *
   * @param largestRecord the size that all topics of the link accept, or 0 if it is unknown
   */
  public long beginLog(long largestRecord) throws InterruptedException {
    // The new log begins after this deletion. A source that reads it would lose its position.
    write("beginning a log", Requests.delete(keys.sourceName()));
    ByteString request =
        largestRecord < 4L * LARGE_CHUNK_BYTES
            ? BEGIN
            : SnapshotMarker.requestWithChunksOf(LARGE_CHUNK_BYTES);
    return write("beginning a log", Requests.put(keys.snapshotMarker(), request)) - 1;
  }

  /** Does nothing if the request would hide that the cluster was restored or wiped. */
  @Override
  public void requestSnapshot(boolean isUrgent) throws InterruptedException {
    ByteString request =
        isUrgent || isAtFullSpeed(readMarker()) ? BEGIN : SnapshotMarker.BEGIN_PACED;
    Compare.Builder restored =
        Compare.newBuilder()
            .setKey(keys.snapshotMarker())
            .setTarget(Compare.CompareTarget.VALUE)
            .setResult(Compare.CompareResult.EQUAL)
            .setValue(RestoreGuard.RESTORED);
    write(
        "requesting a snapshot",
        Requests.nested(
            TxnRequest.newBuilder()
                .addCompare(Requests.exists(keys.sourceName()))
                .addSuccess(
                    Requests.nested(
                        TxnRequest.newBuilder()
                            .addCompare(restored)
                            .addFailure(Requests.put(keys.snapshotMarker(), request))))));
  }

  /** Returns whether somebody waits for the snapshot that is requested or under way. */
  private static boolean isAtFullSpeed(ByteString marker) {
    boolean isIdle =
        marker.isEmpty() || SnapshotMarker.find(marker).filter(SnapshotMarker::isEnd).isPresent();
    return !isIdle && !SnapshotMarker.isPacing(marker);
  }

  /**
   * Replaces a paced snapshot, if there is one, with one at full speed. A user who may only read
   * leaves it alone.
   *
   * @return whether it has replaced one
   */
  boolean hurrySnapshot() throws InterruptedException {
    return Boolean.TRUE.equals(
        Requests.ifAllowed(() -> {
          boolean isPacing = SnapshotMarker.isPacing(readMarker());
          if (isPacing) {
            requestSnapshot(/* isUrgent= */ true);
          }
          return isPacing;
        }));
  }

  private ByteString readMarker() throws InterruptedException {
    return etcd.get("reading the snapshot marker", keys.snapshotMarker(), 0).getValue();
  }

  @Override
  public boolean canReplayAfter(long revision) throws InterruptedException {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(keys.sourceName()).setRevision(revision).build();
    try {
      return etcd.range("reading the history", request).getHeader().getRevision() - revision
          <= MAX_REPLAY;
    } catch (HistoryUnavailableException e) {
      return false;
    }
  }

  /** Creates a revision that becomes an entry without operations, and returns it. */
  public long probe() throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8(keys.prefix() + "probe/" + keys.log());
    long revision = write("probing the link", Requests.put(key, ByteString.EMPTY));
    write("probing the link", Requests.delete(key));
    return revision;
  }

  /** Returns the revision of the write. */
  private long write(String what, RequestOp operation) throws InterruptedException {
    return etcd.call(what, Requests.txn(List.of(operation))).getHeader().getRevision();
  }
}
