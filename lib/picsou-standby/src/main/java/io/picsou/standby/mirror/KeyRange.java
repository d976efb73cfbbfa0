package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.records.MirrorKeys;
import java.util.List;

/**
 * Selects the mirrored keys, and maps them to the target. A key's <em>suffix</em> is the part after
 * the prefix, and is the same in both clusters. Reserved keys are never mirrored. Immutable.
 *
 * @param prefix the prefix in the source, which is empty for all keys
 * @param toPrefix the prefix in the target
 */
record KeyRange(ByteString prefix, ByteString toPrefix) {
  private static final ReservedKeys RESERVED = ReservedKeys.of(EtcdConfig.DEFAULT_APPLIED_PREFIX);

  /** Returns the keys of this mirror's state in the target. */
  MirrorKeys stateKeys() {
    return new MirrorKeys(toPrefix);
  }

  boolean containsSourceKey(ByteString key) {
    return key.startsWith(prefix) && containsSuffix(key.substring(prefix.size()));
  }

  /**
   * Returns whether the key with this suffix is mirrored, which requires that it is reserved in
   * neither cluster.
   */
  boolean containsSuffix(ByteString suffix) {
    return !isReserved(prefix.concat(suffix)) && !isReserved(toPrefix.concat(suffix));
  }

  /** Returns whether the key holds the state of a mirror or a connector. */
  static boolean isReserved(ByteString key) {
    return RESERVED.contains(key);
  }

  /** All keys of the target that belong to the mirror. */
  KeyIntervals targetKeys() {
    return KeyIntervals.ofPrefixes(List.of(toPrefix)).without(RESERVED.prefixes());
  }

  ByteString suffix(ByteString sourceKey) {
    return sourceKey.substring(prefix.size());
  }

  ByteString targetKey(ByteString suffix) {
    return toPrefix.concat(suffix);
  }

  /** Returns whether the key sorts before the limit. A null limit is above all keys. */
  static boolean isBelow(ByteString key, ByteString limit) {
    return limit == null || KeyInterval.ORDER.compare(key, limit) < 0;
  }
}
