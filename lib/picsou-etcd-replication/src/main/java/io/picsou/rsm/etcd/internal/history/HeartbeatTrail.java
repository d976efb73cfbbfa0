package io.picsou.rsm.etcd.internal.history;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers the last change that a reader has seen, and the {@link Heartbeats} since. A backup that
 * contains any of these revisions contains all changes that were read. Not thread-safe.
 */
public final class HeartbeatTrail {
  /** More than a day at the default interval. */
  private static final int MAX_HEARTBEATS = 20_000;

  private static final int MAX_COMPARED_KEYS = 16;
  private static final String WHAT = "looking for the last replicated write";

  private final ReservedKeys reserved;

  /** The writes of {@link #timeKeys}, oldest first. Their times make them unique to one history. */
  private final Deque<LastRevision> heartbeats = new ArrayDeque<>();

  private final Set<ByteString> timeKeys = new HashSet<>();

  /** The revision after which only heartbeats were read, or null. */
  private RevisionEvents start;

  public HeartbeatTrail(ReservedKeys reserved) {
    this.reserved = reserved;
  }

  /** Adds the next revision. After a gap, call {@link #clear} first. */
  public void add(RevisionEvents revision) {
    if (revision.events().isEmpty()) {
      return;
    }
    List<ByteString> keys = Lists.transform(revision.events(), each -> each.getKv().getKey());
    if (start == null || !Heartbeats.isHeartbeat(keys, reserved)) {
      clear();
      start = revision;
      return;
    }
    for (Event event : revision.events()) {
      if (event.getKv().getVersion() > 0
          && Heartbeats.isTimeKey(event.getKv().getKey(), reserved)) {
        timeKeys.add(event.getKv().getKey());
        heartbeats.add(identity(event.getKv()));
        if (heartbeats.size() > MAX_HEARTBEATS) {
          heartbeats.remove();
        }
      }
    }
  }

  public void clear() {
    start = null;
    heartbeats.clear();
    timeKeys.clear();
  }

  /**
   * Returns a revision that the cluster still has, and after which only heartbeats were read, or 0
   * if there is no proof of one.
   */
  public long findIn(EtcdCaller cluster) throws InterruptedException {
    for (ByteString key : timeKeys) {
      KeyValue stored = cluster.get(WHAT, key, 0);
      if (heartbeats.contains(identity(stored))) {
        return stored.getModRevision();
      }
    }
    if (start == null) {
      return 0;
    }
    for (Event event : Iterables.limit(start.events(), MAX_COMPARED_KEYS)) {
      if (!has(cluster, event.getKv())) {
        return 0;
      }
    }
    return start.revision();
  }

  /** The key of a deletion has version 0. Once that is compacted, nothing proves it. */
  private static boolean has(EtcdCaller cluster, KeyValue change) throws InterruptedException {
    ByteString key = change.getKey();
    try {
      KeyValue then = cluster.get(WHAT, key, change.getModRevision());
      return change.getVersion() > 0
          ? identity(then).equals(identity(change))
          : then.getVersion() == 0
              && cluster.get(WHAT, key, change.getModRevision() - 1).getVersion() > 0;
    } catch (HistoryUnavailableException e) {
      return identity(cluster.get(WHAT, key, 0)).equals(identity(change));
    }
  }

  private static LastRevision identity(KeyValue kv) {
    return LastRevision.of(
        new RevisionEvents(kv.getModRevision(), List.of(Event.newBuilder().setKv(kv).build())));
  }
}
