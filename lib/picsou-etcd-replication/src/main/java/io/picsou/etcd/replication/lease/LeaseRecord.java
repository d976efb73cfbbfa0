package io.picsou.etcd.replication.lease;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;

/**
 * The stored lease of one key: {@code v1 lease=694d81 created=812}. It is written in the
 * transaction that writes the key, so it is stale if the key has a higher mod revision.
 *
 * @param savedValue normally null. If a promotion deletes the key to create it again, it saves the
 *     key's value here, after {@code value=}, so that an interruption cannot lose it
 */
public record LeaseRecord(KeyLease lease, ByteString savedValue) {

  /** Returns the stored form. */
  public ByteString encode() {
    FieldWriter fields =
        new FieldWriter().id("lease", lease.id()).number("created", lease.created());
    return savedValue == null ? fields.value() : fields.endWith("value", savedValue);
  }

  /** Parses a stored value. Returns null if it is not a valid lease record. */
  public static LeaseRecord decode(ByteString value) {
    return FieldReader.find(value, LeaseRecord::read)
        .filter(found -> found.lease.exists())
        .orElse(null);
  }

  private static LeaseRecord read(FieldReader fields) {
    KeyLease lease = new KeyLease(fields.next("lease").id(), fields.next("created").number());
    return new LeaseRecord(lease, fields.hasNext() ? fields.rest("value") : null);
  }
}
