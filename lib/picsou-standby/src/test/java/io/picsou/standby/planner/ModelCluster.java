package io.picsou.standby.planner;

import io.picsou.etcd.replication.records.RoleRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One side of the model: an etcd cluster and the Connect workers beside it. */
final class ModelCluster {
  /**
   * A key's value and the revision in which it was written. Every client write has its own value.
   */
  record Value(String text, long revision, long created) {}

  /**
   * A checkpoint.
   *
   * @param link the link that it belongs to; empty for a mirror
   * @param content what the source held at that revision
   * @param ownedUpTo keys that were written after this revision are foreign writes
   */
  record Position(
      String link,
      boolean complete,
      long revision,
      Map<String, String> content,
      long writtenAt,
      long ownedUpTo) {}

  final String name;
  boolean up = true;
  boolean workersUp = true;
  long revision = 1;
  Map<String, Value> keys = new TreeMap<>();
  RoleRecord record;

  /** Null if there is none, or if it is fenced. */
  Position checkpoint;

  /** Whether the link is stored with the checkpoint, as older releases have not done. */
  boolean recordsLink = true;

  /** Whether connectors that read this cluster have left their keys in it. */
  boolean knowsLog;

  /** The base revision of a log that a switch has begun and no source has read, or 0. */
  long begunLog;

  /** The replicated keys at the end of the last promotion, or null if that is compacted. */
  Map<String, String> atPromotion;

  /** Whether a source connector has recorded that this cluster was restored from a backup. */
  boolean restored;

  /** Not observable: a restore has removed a write from the history of this cluster. */
  boolean lostHistory;

  /** Not observable: clients were told to write here, and the other side was not promoted since. */
  boolean servesClients;

  ModelCluster(String name) {
    this.name = name;
  }

  ModelCluster copy() {
    ModelCluster copy = new ModelCluster(name);
    copy.up = up;
    copy.recordsLink = recordsLink;
    copy.workersUp = workersUp;
    copy.revision = revision;
    copy.keys = new TreeMap<>(keys);
    copy.record = record;
    copy.checkpoint = checkpoint;
    copy.knowsLog = knowsLog;
    copy.restored = restored;
    copy.begunLog = begunLog;
    copy.atPromotion = atPromotion;
    copy.lostHistory = lostHistory;
    copy.servesClients = servesClients;
    return copy;
  }

  /** The values of the keys with a prefix. */
  Map<String, String> content(String prefix) {
    Map<String, String> content = new TreeMap<>();
    keys.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        content.put(key, value.text());
      }
    });
    return content;
  }

  /** The state of a key after a put in the current revision. */
  Value next(String key, String text) {
    return new Value(text, revision, keys.containsKey(key) ? keys.get(key).created() : revision);
  }

  void write(RoleRecord next) {
    record = next;
    revision++;
  }

  @Override
  public String toString() {
    return name
        + List.of(up, recordsLink, workersUp, knowsLog, restored, lostHistory, servesClients)
        + revision
        + keys
        + record
        + checkpoint
        + begunLog
        + atPromotion;
  }
}
