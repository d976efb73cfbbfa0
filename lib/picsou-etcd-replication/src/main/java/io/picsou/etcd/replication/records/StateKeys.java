package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;

/** The keys that both a mirror and a sink keep for one replicated key range. */
public sealed interface StateKeys permits MirrorKeys, SinkKeys {
  /** Returns the key that records how far replication has got, or holds a {@link Fence}. */
  ByteString checkpoint();

  /** Returns the key that holds the {@link RoleRecord}. */
  ByteString role();

  /**
   * Returns the key that holds the revision of the target up to which foreign writes were looked
   * for.
   */
  ByteString scanned();

  /** Returns the key of the {@link RevisionFloor}. */
  ByteString floor();

  /** Returns the key of the {@link RewriteRecord}. */
  ByteString rewrite();

  /** Returns the key that holds the size of the revisions that rewritten keys have superseded. */
  ByteString superseded();
}
