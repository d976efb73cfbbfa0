package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;

/**
 * What to mirror, and where to. Immutable.
 *
 * @param prefix of the keys to mirror; empty for all
 * @param toPrefix of their copies
 * @param replace whether to overwrite and delete keys in the target that are not the mirror's
 */
public record MirrorSettings(
    MirrorEnd source, MirrorEnd target, String prefix, String toPrefix, boolean replace) {
  /** Checks the settings of both clusters before a connection is opened. */
  void check() {
    source.config();
    target.config();
  }

  KeyRange range() {
    return new KeyRange(ByteString.copyFromUtf8(prefix), ByteString.copyFromUtf8(toPrefix));
  }
}
