package io.picsou.etcd.replication.history;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.timeline.HistoryDigest;
import io.picsou.rsm.etcd.EtcdRevision;
import java.util.List;

/**
 * Defines which writes are heartbeats. They advance a cluster's revision while no client writes, so
 * whoever asks whether anything has changed must leave them out. Stateless.
 */
public final class Heartbeats {
  /** Each log of a cluster adds a revision per heartbeat. A larger step is part of a backlog. */
  public static final int MAX_STEP = 16;

  /** The reserved keys for a caller that does not know the writer's settings. */
  public static final ReservedKeys DEFAULT_KEYS =
      ReservedKeys.of(EtcdConfig.DEFAULT_APPLIED_PREFIX);

  private static final ByteString STANDBY_SUFFIX =
      new LeaseKeys(ByteString.EMPTY).fact(SourceFact.TIME);

  private Heartbeats() {}

  /** Returns whether a key holds the time of a heartbeat, in a primary or in a standby. */
  static boolean isTimeKey(ByteString key, ReservedKeys reserved) {
    return reserved.contains(key)
        && (key.endsWith(STANDBY_SUFFIX)
            || key.startsWith(new SinkKeys(reserved.logs().toStringUtf8(), "").heartbeat()));
  }

  /**
   * Returns whether a write of these keys stores a time or a timeline, and changes no key of a
   * client.
   */
  public static boolean isHeartbeat(List<ByteString> keys, ReservedKeys reserved) {
    return keys.stream().allMatch(reserved::contains)
        && (keys.stream().anyMatch(key -> isTimeKey(key, reserved))
            || new SinkKeys(reserved.logs().toStringUtf8(), "").writesOnlyTimelines(keys));
  }

  /**
   * Returns whether an entry of any log has the form of a heartbeat. That of another log or mirror
   * usually leaves an empty revision, as does any write to keys that the log leaves out.
   */
  static boolean isHeartbeat(Entry entry) {
    if (entry.key() != null
        || !entry.headers().stream()
            .allMatch(each -> LeaseHeaders.isHeartbeat(each) || HistoryDigest.isProof(each))) {
      return false;
    }
    try {
      List<ByteString> keys =
          EtcdRevision.decode(entry.payload()).operations().stream()
              .map(EtcdRevision.Operation::key)
              .toList();
      return keys.isEmpty() || isHeartbeat(keys, DEFAULT_KEYS);
    } catch (IllegalArgumentException e) {
      return false; // It is a snapshot chunk, or does not come from etcd.
    }
  }

  /** Returns whether an entry has a form that an etcd log can have. */
  static boolean mayBeOfEtcd(Entry entry) {
    if (entry.key() != null) {
      return false;
    }
    try {
      if (!SnapshotChunk.isChunk(entry.payload())) {
        var unused = EtcdRevision.decode(entry.payload());
      }
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
