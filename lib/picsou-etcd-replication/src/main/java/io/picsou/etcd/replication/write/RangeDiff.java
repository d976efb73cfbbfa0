package io.picsou.etcd.replication.write;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseLedger;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * Computes the changes that make a range of the target equal to the source, in both values and
 * lease records. Mirrors use it for their copies, and sinks for snapshot chunks. Not thread-safe.
 *
 * @param prefix precedes the cursor's key suffixes in the target
 * @param mustKeep whether a key that only the target has stays, instead of being deleted
 * @param ttls returns the granted TTL of the current key's lease in seconds, or 0 if it is unknown
 */
public record RangeDiff(
    MergeCursor cursor, ByteString prefix, Predicate<Page.Item> mustKeep, LongUnaryOperator ttls) {
  /**
   * Adds the changes for the next keys, until the batch is full.
   *
   * @param ledger the target's lease records
   * @return the key suffix at which the next call continues, or null if there are no more keys
   */
  public ByteString addNext(ChangeSet changes, LeaseLedger ledger, BooleanSupplier isFull)
      throws InterruptedException {
    return cursor.compare(
        isFull, () -> addDifference(changes), () -> reconcileLease(changes, ledger));
  }

  private void addDifference(ChangeSet changes) {
    if (cursor.sourceItem() != null || !mustKeep.test(cursor.targetItem())) {
      changes.set(prefix.concat(cursor.suffix()), cursor.sourceValue(), leaseWithTtl(changes));
    }
  }

  /** Makes the lease record of the current key match the source, when its value already does. */
  private void reconcileLease(ChangeSet changes, LeaseLedger ledger) {
    ByteString key = prefix.concat(cursor.suffix());
    if (cursor.sourceItem().leased()) {
      // Write the record even if it exists. An older release may have put the key since then,
      // which makes the record stale.
      changes.leases().set(key, leaseWithTtl(changes));
    } else if (ledger.has(key)) {
      // Putting the key again invalidates its record at once, even if the record is deleted only
      // later.
      changes.set(key, cursor.sourceValue());
    }
  }

  /** Returns the lease of the current key, and adds its TTL to the changes. */
  private KeyLease leaseWithTtl(ChangeSet changes) {
    KeyLease lease = KeyLease.of(cursor.sourceItem());
    if (lease.exists()) {
      changes.setTtl(lease.id(), ttls.applyAsLong(lease.id()));
    }
    return lease;
  }
}
