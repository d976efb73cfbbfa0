package io.picsou.etcd.replication.history;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.ReservedKeys;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Remembers the last changes that a reader has seen, and the {@link Heartbeats} since. A backup
 * that contains one of those heartbeats contains all changes that were read. One change alone
 * proves less, because a restored cluster can repeat it at the same revision, as when a lease
 * expires again. Not thread-safe.
 */
public final class HeartbeatTrail {
  /** More than a day at the default interval. */
  private static final int MAX_HEARTBEATS = 20_000;

  private static final int MAX_COMPARED_REVISIONS = 32;
  private static final int MAX_COMPARED_KEYS = 16;
  private static final String WHAT = "looking for the last replicated write";

  private record Write(ByteString key, LastRevision identity, boolean deletes) {
    static Write of(KeyValue kv) {
      return new Write(kv.getKey(), HeartbeatTrail.identity(kv), kv.getVersion() == 0);
    }
  }

  private final ReservedKeys reserved;

  /** The writes of {@link #timeKeys}, oldest first. Their times make them unique to one history. */
  private final Deque<LastRevision> heartbeats = new ArrayDeque<>();

  private final Set<ByteString> timeKeys = new HashSet<>();

  /** The revisions from the heartbeat before {@link #lastChange} up to it, newest first. */
  private final Deque<List<Write>> recent = new ArrayDeque<>();

  /** The revision after which only {@link OwnRevisions} were read, or 0. */
  private long lastChange;

  /** The last heartbeat among those, or null. */
  private RevisionEvents lastHeartbeat;

  public HeartbeatTrail(ReservedKeys reserved) {
    this.reserved = reserved;
  }

  /** Adds the next revision. After a gap, call {@link #clear} first. */
  public void add(RevisionEvents revision) {
    if (revision.events().isEmpty()) {
      return;
    }
    if (lastChange == 0 || !OwnRevisions.isOwn(revision, reserved)) {
      RevisionEvents before = lastHeartbeat;
      if (before != null) {
        clear();
        // A routine write may have replaced such a value without being remembered.
        remember(
            before.events().stream()
                .filter(each -> !OwnRevisions.isRoutine(each.getKv(), reserved)));
      }
      remember(revision.events().stream());
      lastChange = revision.revision();
      return;
    }
    if (!OwnRevisions.isHeartbeat(revision, reserved)) {
      return;
    }
    lastHeartbeat = revision;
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

  private void remember(Stream<Event> events) {
    recent.addFirst(events.limit(MAX_COMPARED_KEYS).map(each -> Write.of(each.getKv())).toList());
    if (recent.size() > MAX_COMPARED_REVISIONS) {
      recent.removeLast();
    }
  }

  public void clear() {
    lastChange = 0;
    lastHeartbeat = null;
    recent.clear();
    heartbeats.clear();
    timeKeys.clear();
  }

  /**
   * Returns a revision that the cluster still has, and after which only {@link OwnRevisions} were
   * read, or 0 if there is no proof of one.
   */
  public long findIn(EtcdCaller cluster) throws InterruptedException {
    for (ByteString key : timeKeys) {
      KeyValue stored = cluster.get(WHAT, key, 0);
      if (heartbeats.contains(identity(stored))) {
        return stored.getModRevision();
      }
    }
    Set<ByteString> compared = new HashSet<>();
    for (Write write : Iterables.concat(recent)) {
      if (compared.add(write.key()) && !has(cluster, write)) {
        return 0;
      }
    }
    return lastChange;
  }

  private boolean has(EtcdCaller cluster, Write write) throws InterruptedException {
    ByteString key = write.key();
    long revision = write.identity().revision();
    try {
      KeyValue then = cluster.get(WHAT, key, revision);
      return write.deletes()
          ? then.getVersion() == 0 && cluster.get(WHAT, key, revision - 1).getVersion() > 0
          : identity(then).equals(write.identity());
    } catch (HistoryUnavailableException e) {
      KeyValue now = cluster.get(WHAT, key, 0);
      // An absent key agrees with a compacted deletion, but only a later write can prove that.
      return write.deletes()
          ? now.getVersion() == 0 && revision < lastChange
          : identity(now).equals(write.identity());
    }
  }

  private static LastRevision identity(KeyValue kv) {
    return LastRevision.of(
        new RevisionEvents(kv.getModRevision(), List.of(Event.newBuilder().setKv(kv).build())));
  }
}
