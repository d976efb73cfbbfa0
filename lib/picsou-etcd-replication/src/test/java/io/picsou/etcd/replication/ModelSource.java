package io.picsou.etcd.replication;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A model of the parts of etcd on which snapshots depend: keys, revisions, compaction and restores.
 */
final class ModelSource {
  /** What the cluster has at a revision, and the events that led there. */
  private record State(TreeMap<ByteString, KeyValue> keys, List<Event> events) {}

  private final TreeMap<Long, State> history = new TreeMap<>();
  private long compacted;

  ModelSource() {
    history.put(1L, new State(new TreeMap<>(KeyInterval.ORDER), List.of()));
  }

  long revision() {
    return history.lastKey();
  }

  long compacted() {
    return compacted;
  }

  KeyValue get(ByteString key) {
    return history.lastEntry().getValue().keys().get(key);
  }

  /** A key at an older revision; null if it was not there. */
  KeyValue get(ByteString key, long revision) {
    Map.Entry<Long, State> then = history.floorEntry(revision);
    return then == null ? null : then.getValue().keys().get(key);
  }

  /**
   * One transaction; a null value deletes. Nothing happens if it only deletes what is not there.
   */
  void write(Map<ByteString, ByteString> changes) {
    long revision = revision() + 1;
    TreeMap<ByteString, KeyValue> keys = new TreeMap<>(history.lastEntry().getValue().keys());
    List<Event> events = new ArrayList<>();
    changes.forEach((key, value) -> {
      KeyValue before = keys.remove(key);
      KeyValue.Builder now = KeyValue.newBuilder().setKey(key).setModRevision(revision);
      if (value != null) {
        now.setValue(value);
        now.setCreateRevision(before == null ? revision : before.getCreateRevision());
        now.setVersion(before == null ? 1 : before.getVersion() + 1);
        keys.put(key, now.build());
      }
      if (value != null || before != null) {
        Event.EventType type = value == null ? Event.EventType.DELETE : Event.EventType.PUT;
        events.add(Event.newBuilder().setType(type).setKv(now).build());
      }
    });
    if (!events.isEmpty()) {
      history.put(revision, new State(keys, events));
    }
  }

  void compact(long revision) {
    compacted = Math.max(compacted, revision);
    history.headMap(compacted, false).clear();
  }

  ModelSource backup() {
    ModelSource copy = new ModelSource();
    copy.restore(this, 0);
    return copy;
  }

  /**
   * Restores a backup.
   *
   * @param bump by how much to raise the revision, which also compacts all earlier history
   */
  void restore(ModelSource backup, long bump) {
    history.clear();
    history.putAll(backup.history);
    compacted = backup.compacted;
    if (bump > 0) {
      State now = history.lastEntry().getValue();
      long revision = history.lastKey() + bump;
      history.clear();
      history.put(revision, new State(now.keys(), List.of()));
      compacted = revision;
    }
  }

  /** What a watch shows from a revision on. */
  List<RevisionEvents> watch(long from) {
    return history.tailMap(from).entrySet().stream()
        .filter(each -> !each.getValue().events().isEmpty())
        .map(each -> new RevisionEvents(each.getKey(), each.getValue().events()))
        .toList();
  }

  /** The current keys of an interval. */
  List<KeyValue> range(KeyInterval interval) {
    return history.lastEntry().getValue().keys().values().stream()
        .filter(each -> interval.contains(each.getKey()))
        .toList();
  }

  /** Keys at a revision, a few on each page. */
  Page.Reader pages(KeyIntervals wanted, long revision, int size) {
    List<Page.Item> found =
        history.get(revision).keys().values().stream()
            .filter(kv -> wanted.contains(kv.getKey()))
            .map(kv -> new Page.Item(kv.getKey(), kv.getValue(), kv.getModRevision()))
            .toList();
    int[] next = {0};
    return () -> {
      int from = next[0];
      next[0] = Math.min(found.size(), from + size);
      return new Page(found.subList(from, next[0]), next[0] == found.size());
    };
  }

  /** Returns the keys that a log replicates. */
  Map<ByteString, ByteString> content(KeyIntervals replicatedKeys) {
    Map<ByteString, ByteString> content = new TreeMap<>(KeyInterval.ORDER);
    history
        .lastEntry()
        .getValue()
        .keys()
        .forEach((key, kv) -> {
          if (replicatedKeys.contains(key)) {
            content.put(key, kv.getValue());
          }
        });
    return content;
  }
}
