package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.conflict.ForeignKeySet;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.records.SinkKeys;
import java.util.function.Predicate;

/**
 * Tells the keys of a standby's own clients from the replicated ones, by what the sink has
 * recorded. A replicated key remains one when a promotion raises its mod revision.
 *
 * <p>Unless the replicated prefixes are known, all keys that were created since the sink last
 * looked for foreign keys count as the standby's own. A sink with {@code etcd.foreign.keys=replace}
 * does not look for any.
 */
final class OwnKeys {
  private OwnKeys() {}

  /** Returns a test that holds for each key that is not known to be replicated. */
  static Predicate<Page.Item> read(Site standby, ByteString checkpointKey)
      throws InterruptedException {
    if (LeaseKeys.isMirror(checkpointKey)) {
      return key -> false; // A mirror tolerates no other key in its range.
    }
    SinkKeys keys = standby.sinkKeys(checkpointKey);
    ForeignKeySet foreign;
    try {
      KeyValue stored = get(standby, keys.foreignKeys());
      foreign =
          stored.getVersion() == 0
              ? new ForeignKeySet()
              : ForeignKeySet.parse(stored.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      return key -> true; // A damaged list proves nothing, and must not prevent a promotion.
    }
    Predicate<Page.Item> listed = key -> foreign.contains(key.suffix());
    if (!standby.scope().include().isEmpty()) {
      return listed; // The operator has named the replicated keys.
    }
    long adopted = StoredNumber.decodeOr(get(standby, keys.adopted()).getValue(), 0);
    long firstWrite = get(standby, checkpointKey).getCreateRevision();
    KeyValue scanned = get(standby, keys.scanned());
    long listedUpTo = StoredNumber.decodeOr(scanned.getValue(), 0);
    long lastWrite = scanned.getModRevision();
    return listed
        .or(key -> key.created() > adopted && key.revision() < firstWrite)
        .or(key -> key.created() > listedUpTo && key.created() != lastWrite);
  }

  /** Returns whether the sink has found keys of other clients. */
  static boolean areListed(Site standby, ByteString checkpointKey) throws InterruptedException {
    if (LeaseKeys.isMirror(checkpointKey)) {
      return false;
    }
    String list =
        get(standby, standby.sinkKeys(checkpointKey).foreignKeys()).getValue().toStringUtf8();
    return !list.isEmpty() && !list.equals(new ForeignKeySet().toString());
  }

  private static KeyValue get(Site site, ByteString key) throws InterruptedException {
    return site.etcd().get("reading " + KeyText.of(key), key, 0);
  }
}
