package io.picsou.etcd.replication.snapshot;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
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
  private static final long PROGRESS_LOG_NANOS = Duration.ofSeconds(10).toNanos();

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

  /** When the member first reported the revision as a future one, or 0. */
  private long futureSinceNanos;

  /** Null if the current snapshot started before this reader. */
  private ScanEstimate estimate;

  private long loggedNanos;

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
      loggedNanos = now;
    }
    if (marker.isEnd() || marker.isPaced() || estimate == null) {
      return;
    }
    estimate.done(chunk.items().size());
    String remaining =
        now - loggedNanos < PROGRESS_LOG_NANOS ? null : estimate.text(pages.keysLeft(), now);
    if (remaining != null) {
      LOG.info("log {} has a snapshot under way: {}", rsmId, remaining);
      loggedNanos = now;
    }
  }

  /** A watch may show a revision a moment before it can be read. */
  private boolean mayStillReachRevision() {
    long now = System.nanoTime();
    if (futureSinceNanos == 0) {
      futureSinceNanos = now;
    }
    return now - futureSinceNanos < FUTURE_REVISION_TIMEOUT.toNanos();
  }

  private RangeResponse send(Supplier<RangeRequest> request) throws InterruptedException {
    if (pendingRequest == null) {
      pendingRequest = request.get().toBuilder().setSerializable(true).build();
      requestedNanos = System.nanoTime();
    }
    try {
      RangeResponse response = requests.range("reading keys", pendingRequest);
      pendingRequest = null;
      futureSinceNanos = 0;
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
