package io.picsou.standby.rounds;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The recorded history of a cluster, revision by revision. Long values are shortened. */
final class History {
  private static final int LONG = 60;

  private final List<Revision> revisions = new ArrayList<>();
  private final Map<String, String> content = new TreeMap<>();
  private long last = 1;

  /**
   * What one transaction did.
   *
   * @param restored whether a backup was restored; then the changes are all keys that there are
   * @param changes values by key; null for deletions
   */
  record Revision(long number, boolean restored, Map<String, String> changes) {
    /** Applies this revision to a map of keys. */
    void applyTo(Map<String, String> keys) {
      if (restored) {
        keys.clear();
      }
      changes.forEach((key, value) -> {
        if (value == null) {
          keys.remove(key);
        } else {
          keys.put(key, value);
        }
      });
    }
  }

  /** Reads the revisions since the last call. */
  void read(EtcdClient client) {
    List<Revision> read = new ArrayList<>();
    client.events(last, event -> add(read, event));
    for (Revision each : read) {
      if (each.number() != last + 1) {
        throw new IllegalStateException("etcd shows revision " + each.number() + " after " + last);
      }
      last = each.number();
      each.applyTo(content);
      revisions.add(each);
    }
  }

  private static void add(List<Revision> read, Event event) {
    KeyValue kv = event.getKv();
    if (read.isEmpty() || read.get(read.size() - 1).number() != kv.getModRevision()) {
      read.add(new Revision(kv.getModRevision(), false, new TreeMap<>()));
    }
    String key = kv.getKey().toStringUtf8();
    String value = event.getType() == Event.EventType.DELETE ? null : text(key, kv.getValue());
    read.get(read.size() - 1).changes().put(key, value);
  }

  private static String text(String key, ByteString value) {
    return value.size() <= LONG || key.startsWith(Range.RESERVED_PREFIX)
        ? value.toStringUtf8()
        : String.format(
            Locale.ROOT,
            "%s… (%s bytes, %08x)",
            value.substring(0, 12).toStringUtf8(),
            value.size(),
            value.hashCode());
  }

  /** Records that the cluster was restored from a backup. */
  void restart(EtcdClient client) {
    Map<String, String> found = new TreeMap<>();
    last =
        client.read(kv -> {
          String key = kv.getKey().toStringUtf8();
          found.put(key, text(key, kv.getValue()));
        });
    Revision restart = new Revision(last, true, found);
    restart.applyTo(content);
    revisions.add(restart);
  }

  int size() {
    return revisions.size();
  }

  Revision get(int index) {
    return revisions.get(index);
  }

  /** Returns the keys at the last recorded revision. */
  Map<String, String> content() {
    return content;
  }

  long last() {
    return last;
  }
}
