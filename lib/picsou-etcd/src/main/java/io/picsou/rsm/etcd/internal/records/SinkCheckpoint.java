package io.picsou.rsm.etcd.internal.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.keys.ReservedKeys;

/**
 * The key in the target that says up to which sequence a log was applied; its value is that number
 * in decimal. It is absent before the first entry, and 0 while that takes several transactions.
 * Stateless and thread-safe.
 */
public record SinkCheckpoint(ByteString key) {
  public static SinkCheckpoint of(String prefix, String rsmId) {
    return new SinkCheckpoint(ByteString.copyFromUtf8(prefix + rsmId));
  }

  /** The sequence that a mark holds; 0 if there is no mark. */
  public static long sequence(KeyValue found) {
    String value = found.getValue().toStringUtf8();
    if (Fence.isFence(found.getValue())) {
      throw RsmException.fatal(
          ("The checkpoint %s is %s. The sink must not write to this cluster any more: delete the"
                  + " connector. See docs/failover.md")
              .formatted(found.getKey().toStringUtf8(), value));
    }
    if (found.getVersion() > 0 && !ReservedKeys.isSequence(found.getValue())) {
      throw RsmException.fatal(
          "etcd key %s should hold the applied sequence, but holds '%s'"
              .formatted(found.getKey().toStringUtf8(), value));
    }
    return found.getVersion() == 0 ? 0 : Long.parseLong(value);
  }

  /** The highest sequence of all marks whose keys begin with this one; 0 if there is none. */
  public long furthest(EtcdCaller target) throws InterruptedException {
    RangeRequest marks = LeaseKeys.checkpoints(key.toStringUtf8()).request().build();
    return target.range("reading " + this, marks).getKvsList().stream()
        .filter(each -> ReservedKeys.isSequence(each.getValue()))
        .mapToLong(SinkCheckpoint::sequence)
        .max()
        .orElse(0);
  }

  /** The value for a sequence. */
  public static ByteString text(long sequence) {
    return ByteString.copyFromUtf8(Long.toString(sequence));
  }

  @Override
  public String toString() {
    return key.toStringUtf8();
  }
}
