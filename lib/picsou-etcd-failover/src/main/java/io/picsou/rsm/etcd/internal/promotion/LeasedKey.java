package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.lease.KeyLease;

/**
 * A key on the standby that had a lease at the source, and that a promotion must attach to a new
 * lease.
 *
 * @param lease the key's lease ID and create revision at the source
 * @param createRevision the key's create revision on the standby, or 0 if it {@link #isDeleted}
 * @param modRevision the key's mod revision on the standby, or 0 if it {@link #isDeleted}
 */
record LeasedKey(
    ByteString key, ByteString value, KeyLease lease, long createRevision, long modRevision) {
  /**
   * Returns whether an interrupted promotion has deleted the key and not yet created it again. In
   * that case {@link #value} is the copy that was saved in the key's lease record.
   */
  boolean isDeleted() {
    return createRevision == 0;
  }

  /**
   * Returns the key up to and including its last slash, or an empty string if it has no slash. All
   * candidates for one lock or election have the same directory.
   */
  ByteString directory() {
    int end = key.size();
    while (end > 0 && key.byteAt(end - 1) != '/') {
      end--;
    }
    return key.substring(0, end);
  }
}
