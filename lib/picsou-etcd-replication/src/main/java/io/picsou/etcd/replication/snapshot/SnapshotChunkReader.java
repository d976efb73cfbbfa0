package io.picsou.etcd.replication.snapshot;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.RangeMemory;
import io.picsou.etcd.client.scan.ScanEstimate;
import io.picsou.etcd.client.scan.ScanThrottle;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the snapshot chunk of a marker from the source, at the marker's revision. It throttles its
 * requests, and periodically logs the snapshot's progress. Not thread-safe.
 */
final class SnapshotChunkReader {
  /** A page is this much larger than a chunk, so that most chunks need only one. */
  private static final int PAGE_MARGIN_BYTES = 44 << 10;

  /** How long a member may lack a revision that its watch has shown. */
  private static final Duration FUTURE_REVISION_TIMEOUT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotChunkReader.class);

  private final ScanThrottle throttle = new ScanThrottle();

  private final KvClient requests;
  private final String rsmId;
  private final KeyIntervals replicatedKeys;

  /** This is null before the first chunk. */
  private KeyPages pages;

  private int chunkBytes;
  private SnapshotChunkBuilder builder;
  private long builderRevision;

  /** The request that has no response yet, or null. */
  private RangeRequest pendingRequest;

  private long requestedNanos;

  /** Runs from the member's first report of the revision as a future one, or is null. */
  private Timer futureRevision;

  /** Null if the current snapshot started before this reader. */
  private ScanEstimate estimate;

  private final Timer nextLog = Timer.start(Duration.ofSeconds(10));

  SnapshotChunkReader(KvClient requests, String rsmId, KeyIntervals replicatedKeys) {
    this.requests = requests;
    this.rsmId = rsmId;
    this.replicatedKeys = replicatedKeys;
  }

  /** Abandons the chunk that is being read. */
  void reset() {
    builder = null;
    pendingRequest = null;
  }

  /**
   * Reads the chunk of a marker. After a retriable exception, repeating the call resumes the read.
   *
   * @param marker any marker but the one that ends a snapshot, which has no chunk
   * @throws HistoryUnavailableException if the revision was compacted
   */
  SnapshotChunk read(long revision, SnapshotMarker marker, boolean withLeases)
      throws InterruptedException {

    if (builder == null || builderRevision != revision) {
      pendingRequest = null;
      if (pages == null || chunkBytes != marker.speed().chunkBytes()) {
        chunkBytes = marker.speed().chunkBytes();
        pages = new KeyPages(this::send, new RangeMemory(chunkBytes + PAGE_MARGIN_BYTES));
      }
      int leaseBytes = withLeases ? LeaseHeaders.BYTES_PER_KEY : 0;
      builder =
          new SnapshotChunkBuilder(
              replicatedKeys, marker, leaseBytes, keys -> pages.at(revision, keys, false));
      builderRevision = revision;
    }
    SnapshotChunk chunk = builder.build();
    builder = null;
    return chunk;
  }

  /** Records that a marker has become an entry. The chunk is null at the end of a snapshot. */
  void recordProgress(SnapshotMarker marker, SnapshotChunk chunk) {
    long now = System.nanoTime();
    if (marker.isFirst()) {
      estimate = new ScanEstimate(now);
      nextLog.reset();
    }
    if (marker.isEnd() || marker.isPaced() || estimate == null) {
      return;
    }
    estimate.done(chunk.items().size());
    String remaining = nextLog.isExpired() ? estimate.text(pages.keysLeft(), now) : null;
    if (remaining != null) {
      LOG.info("log {} has a snapshot under way: {}", rsmId, remaining);
      nextLog.reset();
    }
  }

  /** A watch may show a revision a moment before it can be read. */
  private boolean mayStillReachRevision() {
    if (futureRevision == null) {
      futureRevision = Timer.start(FUTURE_REVISION_TIMEOUT);
    }
    return !futureRevision.isExpired();
  }

  private RangeResponse send(Supplier<RangeRequest> request) throws InterruptedException {
    if (pendingRequest == null) {
      pendingRequest = request.get().toBuilder().setSerializable(true).build();
      requestedNanos = System.nanoTime();
    }
    try {
      RangeResponse response = requests.range("reading keys", pendingRequest);
      pendingRequest = null;
      futureRevision = null;
      Thread.sleep(throttle.pauseAfter(System.nanoTime() - requestedNanos).toMillis());
      return response;
    } catch (RsmException e) {
      if (!(e instanceof UnansweredException)) {
        pendingRequest = null;
      }
      if (e instanceof HistoryUnavailableException lost
          && lost.isAhead()
          && mayStillReachRevision()) {
        throw new RsmException(e.getMessage(), true, e);
      }
      throw e;
    }
  }
}
