package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;

/**
 * One changed key, or one key of a snapshot. Immutable.
 *
 * @param before the key's previous state; null if it had none, or if etcd did not report it
 * @param after the key's new state; null if it was deleted
 * @param revision the revision of the change, or the revision at which the snapshot began
 * @param index the change's position among the prefix's changes in that revision; 0 in a snapshot
 * @param position where to resume after this change
 */
public record Change(
    Kind kind,
    ByteString key,
    KeyValue before,
    KeyValue after,
    long revision,
    int index,
    Position position) {
  /** What happened to the key. */
  public enum Kind {
    CREATE,
    UPDATE,
    DELETE,
    /** A snapshot has read the key. */
    READ
  }

  /** Returns the size of the keys and values. */
  public int bytes() {
    return key.size()
        + (before == null ? 0 : before.getSerializedSize())
        + (after == null ? 0 : after.getSerializedSize());
  }
}
