package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.util.List;

/**
 * Which keys are mirrored, and where to. The <em>rest</em> of a key, which is what follows the
 * prefix, is the same on both sides. Marks are never mirrored. Immutable.
 *
 * @param prefix of the keys at the source; empty for all
 * @param toPrefix of their copies at the target
 */
record KeyRange(ByteString prefix, ByteString toPrefix) {
  private static final ReservedKeys RESERVED = ReservedKeys.of(EtcdConfig.DEFAULT_APPLIED_PREFIX);

  /** The key of the target in which this mirror keeps its mark. */
  ByteString markKey() {
    return ReservedKeys.MIRRORS.concat(toPrefix);
  }

  /** The key beside the mark that says at which revision its transaction began. */
  ByteString begunKey() {
    return ReservedKeys.MIRRORS.concat(ByteString.copyFromUtf8("picsou/begun/")).concat(toPrefix);
  }

  boolean hasSource(ByteString key) {
    return key.startsWith(prefix) && carries(key.substring(prefix.size()));
  }

  /** Whether the key with this rest is mirrored. */
  boolean carries(ByteString rest) {
    return !isReserved(prefix.concat(rest)) && !isReserved(toPrefix.concat(rest));
  }

  /** Whether a key is a mark of a mirror or a log. */
  static boolean isReserved(ByteString key) {
    return RESERVED.contains(key);
  }

  /** All keys of the target that belong to the mirror. */
  KeyIntervals targetKeys() {
    return KeyIntervals.ofPrefixes(List.of(toPrefix)).without(RESERVED.prefixes());
  }

  ByteString rest(ByteString sourceKey) {
    return sourceKey.substring(prefix.size());
  }

  ByteString targetKey(ByteString rest) {
    return toPrefix.concat(rest);
  }

  /** Whether a key is among those below a limit; all are if there is none. */
  static boolean isBelow(ByteString key, ByteString limit) {
    return limit == null || KeyInterval.ORDER.compare(key, limit) < 0;
  }
}
