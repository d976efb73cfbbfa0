package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.ReservedKeys;
import java.util.List;

/**
 * The keys in which the connectors of one log keep their state. Immutable.
 *
 * @param prefix the setting {@code etcd.applied.prefix}
 * @param log the setting {@code rsm.id}
 */
public record SinkKeys(String prefix, String log) implements StateKeys {
  /** The value of {@link #state} when the target holds a state that the source has had. */
  public static final ByteString COMPLETE = ByteString.copyFromUtf8("v1 complete");

  /**
   * The value of {@link #state} while a snapshot that follows a gap, or a {@link PartialEntry}, is
   * being applied.
   */
  public static final ByteString INCOMPLETE = ByteString.copyFromUtf8("v1 incomplete");

  /** Returns the key that holds the sequence of the last applied entry. */
  @Override
  public ByteString checkpoint() {
    return key("");
  }

  /**
   * Returns the key that holds {@link #COMPLETE} or {@link #INCOMPLETE}. It is absent before the
   * first snapshot.
   */
  public ByteString state() {
    return key("state/");
  }

  /** Returns the key that holds the {@link LinkId} that the checkpoint belongs to. */
  public ByteString link() {
    return key("link/");
  }

  /**
   * Returns the key that is written with a checkpoint that only a chunk of a paced snapshot, or the
   * TTLs of its leases, have moved.
   */
  public ByteString unchanged() {
    return key("unchanged/");
  }

  /** Returns the key of the {@link GapRecord}. */
  public ByteString gap() {
    return key("gap/");
  }

  /** Returns the key that holds a {@link PartialEntry}. */
  public ByteString partial() {
    return key("partial/");
  }

  /**
   * Returns the key that holds the adopted revision of the target. Keys that were last written at
   * or before it are treated as replicated, although the sink has not written them.
   */
  public ByteString adopted() {
    return key("adopted/");
  }

  @Override
  public ByteString scanned() {
    return key("begun/");
  }

  /** Returns the key that holds the list of foreign keys. */
  public ByteString foreignKeys() {
    return key("others/");
  }

  /** Returns the key that holds the snapshot marker, in the source cluster. */
  public ByteString snapshotMarker() {
    return key(ReservedKeys.MARKERS);
  }

  /**
   * Returns the log's registration key. It exists in the source cluster once a source connector has
   * read the log there.
   */
  public ByteString sourceName() {
    return key("sources/");
  }

  /** Returns the key that records, in the source cluster, which connector has the log's name. */
  public ByteString owner() {
    return key("owner/");
  }

  /** Returns the key that holds a position of the Raft log, in the source cluster. */
  public ByteString history() {
    return key("history/");
  }

  /** Returns the key that holds the digest of the applied history. */
  public ByteString digest() {
    return key("digest/");
  }

  /** Returns the key that holds the current timeline with its digest, in the source cluster. */
  public ByteString timeline() {
    return key("timeline/");
  }

  /** Returns the key that holds the earlier timelines, in the source cluster. */
  public ByteString pastTimelines() {
    return key("timelines/");
  }

  /**
   * Returns whether each key is the {@link #timeline} or the {@link #pastTimelines} of some log.
   */
  public boolean writesOnlyTimelines(List<ByteString> keys) {
    SinkKeys anyLog = new SinkKeys(prefix, "");
    return !keys.isEmpty()
        && keys.stream()
            .allMatch(
                key -> key.startsWith(anyLog.timeline()) || key.startsWith(anyLog.pastTimelines()));
  }

  /** Returns the key that holds the latest TTLs of leases, in the source cluster. */
  public ByteString ttls() {
    return key("ttl/");
  }

  /** Returns the key that holds the size of the database, in the source cluster. */
  public ByteString databaseSize() {
    return key("size/");
  }

  /** Returns the key that holds the time of the last heartbeat, in the source cluster. */
  public ByteString heartbeat() {
    return key("heartbeat/");
  }

  /** Returns the key by which a replica accepts a restore, in the source cluster. */
  public ByteString restoreVote(int replica) {
    return key("intact/" + replica + "/");
  }

  /** Returns the key that a command holds while it changes the log's connectors. */
  public ByteString lock() {
    return key("lock/");
  }

  /** Returns the key that records the last repair of the link, or the removal of its connectors. */
  public ByteString repair() {
    return key("repair/");
  }

  /**
   * Returns the key that a command writes before it gives the sink a topic that may not exist yet.
   */
  public ByteString newTopic() {
    return key("topic/");
  }

  /**
   * Returns the key that holds the time at which the snapshot interval began, in the source
   * cluster.
   */
  public ByteString snapshotInterval() {
    return key("interval/");
  }

  /** Returns the key by which a command asks the sink where its partitions end. */
  public ByteString drainRequest() {
    return key("drain/");
  }

  /** Returns the key that holds the {@link DrainReport} of a partition. */
  public ByteString drainReport(int partition) {
    return key("drained/" + partition + "/");
  }

  @Override
  public ByteString role() {
    return key("role/");
  }

  /** Returns the prefix of the role records of all logs. */
  public static ByteString roles(String prefix) {
    return new SinkKeys(prefix, "").role();
  }

  @Override
  public ByteString floor() {
    return key("floor/");
  }

  @Override
  public ByteString rewrite() {
    return key("rewrite/");
  }

  @Override
  public ByteString superseded() {
    return key("superseded/");
  }

  private ByteString key(String kind) {
    return ByteString.copyFromUtf8(prefix + kind + log);
  }
}
