package io.picsou.etcd.replication.write;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.StoredNumber;

/**
 * Stores the target revision up to which a writer had checked for foreign writes when it built its
 * last transaction. The next writer resumes the check from there, so that it also covers the writes
 * that arrived while the transaction was in flight.
 *
 * <p>The value has the form {@code v1 REVISION}, and is valid only if it was written in the same
 * transaction as the checkpoint. It has to be stored, because a compaction removes the earlier
 * checkpoints from which it could otherwise be derived. Not thread-safe.
 */
final class ConflictScanCheckpoint {

  private final EtcdCaller target;
  private final ByteString key;

  /**
   * The mod revision of a checkpoint that is known to have no valid value here. It saves a read
   * when a call is retried.
   */
  private long missingAtRevision;

  ConflictScanCheckpoint(EtcdCaller target, ByteString key) {
    this.target = target;
    this.key = key;
  }

  /**
   * Returns the operation that stores the revision. It must be in the same transaction as the
   * checkpoint.
   */
  RequestOp put(long revision) {
    return Requests.put(key, StoredNumber.encode(revision));
  }

  /**
   * Returns the revision up to which the writer of this checkpoint had checked for foreign writes.
   */
  long read(KeyValue checkpoint) throws InterruptedException {
    long checkpointRevision = checkpoint.getModRevision();
    if (missingAtRevision != checkpointRevision) {
      KeyValue stored = target.get("reading " + KeyText.of(key), key, 0);
      long checkedRevision = StoredNumber.decodeOr(stored.getValue(), checkpointRevision);
      if (stored.getModRevision() == checkpointRevision && checkedRevision < checkpointRevision) {
        return checkedRevision;
      }
      missingAtRevision = checkpointRevision;
    }
    return previousCheckpointRevision(checkpoint);
  }

  /**
   * The fallback for older releases, which do not write the key: the revision of the previous
   * checkpoint, or of the current one if the previous one is not available.
   */
  private long previousCheckpointRevision(KeyValue checkpoint) throws InterruptedException {
    long checkpointRevision = checkpoint.getModRevision();
    try {
      KeyValue previous =
          target.get(
              "reading the previous checkpoint", checkpoint.getKey(), checkpointRevision - 1);
      return previous.getVersion() == 0 ? checkpointRevision : previous.getModRevision();
    } catch (HistoryUnavailableException e) {
      return checkpointRevision;
    }
  }
}
