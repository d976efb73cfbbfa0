package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.lease.LeaseKeys;
import java.util.function.Predicate;

/**
 * One replicated key range of a standby.
 *
 * @param checkpointKey the checkpoint key of the mirror or sink that writes this range
 * @param scope the replicated keys, as the standby names them
 * @param checkpoint what the checkpoint held before the fence: a mirror's source revision, or a
 *     sink's sequence number
 * @param appliedRevision the source revision that was derived from the checkpoint before the fence,
 *     or 0 if it is unknown
 * @param sourceRevision the source's current revision, or 0 if the source is lost
 * @param seenRevision a revision that a lost source is known to have reached, or 0
 * @param floor a revision that the mod revisions of all keys are known to exceed, or 0
 * @param isOwnKey selects the keys of the standby's own clients, which a promotion leaves alone
 */
public record Standby(
    EtcdConfig config,
    ByteString checkpointKey,
    KeyIntervals scope,
    long checkpoint,
    long appliedRevision,
    long sourceRevision,
    long seenRevision,
    long floor,
    Predicate<Page.Item> isOwnKey) {

  /** Describes a range that has only replicated keys. */
  public Standby(
      EtcdConfig config,
      ByteString checkpointKey,
      KeyIntervals scope,
      long checkpoint,
      long sourceRevision) {
    this(config, checkpointKey, scope, checkpoint, 0, sourceRevision, 0, 0, key -> false);
  }

  LeaseKeys leaseKeys() {
    return LeaseKeys.of(checkpointKey, config.appliedPrefix());
  }

  /** Returns the temporary key that is written to raise the revision. */
  ByteString emptyWriteKey() {
    return leaseKeys().promotion("write");
  }

  ByteString manifestKey() {
    return leaseKeys().promotion("manifest");
  }

  boolean isMirrored() {
    return LeaseKeys.isMirror(checkpointKey);
  }

  boolean isSourceLost() {
    return sourceRevision == 0;
  }
}
