package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.lease.KeyLease;

/**
 * A key that has to get its lease back.
 *
 * @param lease as it was at the source
 * @param created its create revision on the standby; 0 if an interrupted promotion has deleted it
 * @param modified its mod revision on the standby; 0 likewise
 */
record LeasedKey(ByteString key, ByteString value, KeyLease lease, long created, long modified) {
  /** Whether only its lease record has its value. */
  boolean isDeleted() {
    return created == 0;
  }

  /** The key up to its last slash. The candidates of a lock or an election share that. */
  ByteString directory() {
    int end = key.size();
    while (end > 0 && key.byteAt(end - 1) != '/') {
      end--;
    }
    return key.substring(0, end);
  }
}
