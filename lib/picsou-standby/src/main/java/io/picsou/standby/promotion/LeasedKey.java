package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.lease.KeyLease;

/**
 * A key on the standby that has a lease record.
 *
 * @param value null unless it is cached
 * @param hash the {@link Checksum#hash} of the key and its value
 * @param lease the key's lease ID and create revision at the source
 * @param createRevision the key's create revision on the standby, or 0 if it does not exist
 * @param modRevision the key's mod revision on the standby, or 0 if it does not exist
 * @param newLease the ID of the lease that a promotion has attached it to, or 0
 */
record LeasedKey(
    ByteString key,
    State state,
    ByteString value,
    int valueBytes,
    long hash,
    KeyLease lease,
    long createRevision,
    long modRevision,
    long newLease) {
  /** How the key relates to its record. */
  enum State {
    /** A promotion must attach it to a new lease. */
    PENDING,
    /** The same, but a promotion has already created it in the right order. */
    CREATED,
    /** It has its new lease. */
    ATTACHED,
    /** It was written after its record, and gets no lease. */
    STALE,
    /** It has expired, or a client has deleted it. */
    MISSING
  }

  /** Returns whether the record describes the key. */
  boolean isValid() {
    return state == State.PENDING || state == State.CREATED || state == State.ATTACHED;
  }

  LeasedKey withoutValue() {
    return new LeasedKey(
        key, state, null, valueBytes, hash, lease, createRevision, modRevision, newLease);
  }

  LeasedKey asPending() {
    return new LeasedKey(
        key, State.PENDING, value, valueBytes, hash, lease, createRevision, modRevision, newLease);
  }

  /**
   * Returns whether an interrupted promotion has deleted the key and not yet created it again. Its
   * value is then saved in its lease record.
   */
  boolean isDeleted() {
    return state == State.PENDING && createRevision == 0;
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
