package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.picsou.standby.failover.ClusterAccess;

/**
 * What to mirror, and where to. Immutable.
 *
 * @param prefix the prefix of the keys to mirror, which is empty for all keys
 * @param toPrefix the prefix that replaces it in the target
 * @param replace whether to overwrite and delete foreign keys in the target
 */
public record MirrorSettings(
    ClusterAccess source, ClusterAccess target, String prefix, String toPrefix, boolean replace) {
  /** Checks the settings of both clusters before a connection is opened. */
  void check() {
    source.config();
    target.config();
  }

  KeyRange range() {
    return new KeyRange(ByteString.copyFromUtf8(prefix), ByteString.copyFromUtf8(toPrefix));
  }
}
