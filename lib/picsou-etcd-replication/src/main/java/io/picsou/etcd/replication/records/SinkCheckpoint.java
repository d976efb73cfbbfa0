package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.rsm.RsmException;

/**
 * The key in the target that holds the sequence number of the last applied entry, in decimal. The
 * key is absent before the first entry, and holds 0 while that entry takes several transactions.
 * Immutable.
 */
public record SinkCheckpoint(ByteString key) {
  public static SinkCheckpoint of(String prefix, String rsmId) {
    return new SinkCheckpoint(ByteString.copyFromUtf8(prefix + rsmId));
  }

  /**
   * Returns the sequence number in a stored checkpoint, or 0 if the key does not exist.
   *
   * @throws RsmException if the checkpoint is fenced or invalid
   */
  public static long sequence(KeyValue stored) {
    String value = stored.getValue().toStringUtf8();
    if (Fence.isFence(stored.getValue())) {
      throw RsmException.fatal(
          ("The checkpoint %s is %s. The sink must not write to this cluster any more: delete the"
                  + " connector. If the cluster is a standby that was restored from an old backup, run"
                  + " picsou connect start instead. See docs/failover.md")
              .formatted(stored.getKey().toStringUtf8(), value));
    }
    if (stored.getVersion() > 0 && !ReservedKeys.isSequence(stored.getValue())) {
      throw RsmException.fatal(
          "etcd key %s should hold the applied sequence, but holds '%s'"
              .formatted(stored.getKey().toStringUtf8(), value));
    }
    return stored.getVersion() == 0 ? 0 : Long.parseLong(value);
  }

  /**
   * Returns the highest sequence number of all checkpoints that have this key as a prefix, or 0 if
   * there are none.
   */
  public long highestSequence(EtcdCaller target) throws InterruptedException {
    RangeRequest request = LeaseKeys.checkpoints(key.toStringUtf8()).request().build();
    return target.range("reading " + this, request).getKvsList().stream()
        .filter(each -> ReservedKeys.isSequence(each.getValue()))
        .mapToLong(SinkCheckpoint::sequence)
        .max()
        .orElse(0);
  }

  /** Returns the stored form of a sequence number. */
  public static ByteString encode(long sequence) {
    return ByteString.copyFromUtf8(Long.toString(sequence));
  }

  @Override
  public String toString() {
    return key.toStringUtf8();
  }
}
