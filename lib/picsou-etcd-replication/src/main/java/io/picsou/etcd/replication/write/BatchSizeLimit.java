package io.picsou.etcd.replication.write;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how many bytes of changes may share a transaction.
 *
 * <p>Only one transaction is in flight, so its size limits the throughput on a path with a long
 * round-trip time. But a large request can time out on a slow link, and etcd does not report its
 * {@code --max-request-bytes}. The limit therefore starts low. It rises to the maximum when a batch
 * needs more room, a large transaction has been quick, and the target has accepted a probe of the
 * maximum size. It falls again if the link becomes slow, and for good if the target refuses a
 * batch. Not thread-safe.
 */
final class BatchSizeLimit {
  static final int INITIAL_BYTES = 512 << 10;

  private static final int MIN_BYTES = 1 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(BatchSizeLimit.class);

  /**
   * The link counts as fast while transactions of at least half the initial limit take less than
   * this.
   */
  private static final long QUICK_NANOS = Duration.ofSeconds(2).toNanos();

  private final EtcdCaller target;
  private final ByteString checkpointKey;
  private final int maxBytes;
  private final int initialBytes;

  /** The size that is safe without a probe. */
  private long safeBytes = INITIAL_BYTES;

  private boolean linkIsFast;
  private boolean probed;
  private boolean targetAcceptsMax;

  BatchSizeLimit(EtcdCaller target, ByteString checkpointKey, int maxBytes) {
    this.target = target;
    this.checkpointKey = checkpointKey;
    this.maxBytes = maxBytes;
    this.initialBytes = Math.min(maxBytes, INITIAL_BYTES);
  }

  /** Records the size and the duration of a transaction that the target has answered. */
  void onResponse(long size, long nanos) {
    if (size >= INITIAL_BYTES / 2) {
      linkIsFast = nanos < QUICK_NANOS;
    }
  }

  /**
   * Records that the target has refused a request for its size. That says nothing new if the
   * changes were far above the limit anyway.
   */
  void onRefused(long changeBytes, long requestBytes) {
    if (changeBytes <= 2 * safeBytes) {
      safeBytes = Math.max(MIN_BYTES, Math.min(safeBytes, requestBytes / 2));
    }
  }

  /** Returns the size that the target accepts, as far as is known without a probe. */
  long safeBytes() {
    return safeBytes;
  }

  /** Returns whether a batch may have this size. It sends the probe if that is due. */
  boolean allows(long size) throws InterruptedException {
    if (size <= Math.min(initialBytes, safeBytes)) {
      return true;
    }
    if (initialBytes == maxBytes || safeBytes < INITIAL_BYTES || !linkIsFast) {
      return false;
    }
    if (!probed) {
      targetAcceptsMax = targetAccepts(maxBytes);
      probed = true;
    }
    return targetAcceptsMax && size <= maxBytes;
  }

  private boolean targetAccepts(int size) throws InterruptedException {
    try {
      target.call("probing the maximum request size", probe(size));
      return true;
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      LOG.info("Batches stay below {} bytes, because {}", initialBytes, e.getMessage());
      return false;
    }
  }

  /**
   * Returns a transaction whose condition never holds. It contains a put only because etcd does not
   * check the size of read-only requests.
   */
  private TxnRequest probe(int size) {
    Compare neverHolds =
        Requests.value(
            checkpointKey, Compare.CompareResult.EQUAL, ByteString.copyFrom(new byte[size]));
    PutRequest.Builder put = PutRequest.newBuilder().setKey(checkpointKey).setIgnoreValue(true);
    return TxnRequest.newBuilder().addCompare(neverHolds).addSuccess(Requests.put(put)).build();
  }
}
