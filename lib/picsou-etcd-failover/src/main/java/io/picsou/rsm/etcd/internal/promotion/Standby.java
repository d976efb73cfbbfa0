package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.keys.KeyIntervals;

/**
 * One replicated key range of a standby.
 *
 * @param checkpointKey the checkpoint key of the mirror or sink that writes this range
 * @param scope the replicated keys, as the standby names them
 * @param checkpoint what the checkpoint held before the fence: a mirror's source revision, or a
 *     sink's sequence number
 * @param sourceRevision the source's current revision, or 0 if the source is lost
 */
public record Standby(
    EtcdConfig config,
    ByteString checkpointKey,
    KeyIntervals scope,
    long checkpoint,
    long sourceRevision) {
  LeaseKeys leaseKeys() {
    return LeaseKeys.of(checkpointKey, config.appliedPrefix());
  }

  /** Returns the temporary key that is written to raise the revision. */
  ByteString emptyWriteKey() {
    return leaseKeys().promotion("write");
  }

  boolean isMirrored() {
    return LeaseKeys.isMirror(checkpointKey);
  }

  boolean isSourceLost() {
    return sourceRevision == 0;
  }
}
