package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.rsm.RsmException;
import java.util.List;
import java.util.Map;

/**
 * Prevents a snapshot that follows a gap in the log from undoing the writes of the target's own
 * clients. Not thread-safe.
 */
public final class SnapshotGuard {
  private final EtcdCaller target;
  private final CheckpointedWriter writer;
  private final SinkCheckpoint checkpoint;
  private final ForeignKeyGuard foreignKeys;
  private final boolean replaces;

  public SnapshotGuard(
      EtcdConfig config,
      EtcdCaller target,
      CheckpointedWriter writer,
      SinkCheckpoint checkpoint,
      ForeignKeyGuard foreignKeys) {
    this.target = target;
    this.writer = writer;
    this.checkpoint = checkpoint;
    this.foreignKeys = foreignKeys;
    this.replaces = config.replacesForeignKeys();
  }

  /**
   * Verifies that the snapshot may be applied. It fails if the target has keys before the log's
   * first entry, unless those may be replaced. It also fails if clients have put keys since the
   * last entry, because they have probably failed over to this cluster.
   *
   * @param replicated the keys that the snapshot covers
   */
  void check(KeyIntervals replicated) throws InterruptedException {
    KeyValue stored = writer.checkpoint();
    if (stored.getVersion() > 0) {
      failOnWritesSinceCheckpoint(replicated, stored);
    } else if (!replaces) {
      Page.Reader pages = writer.pages().at(writer.revision(), replicated, true);
      Page first = pages.next();
      while (first.items().isEmpty() && !first.last()) {
        first = pages.next();
      }
      if (!first.items().isEmpty()) {
        throw RsmException.fatal(
            ("etcd %s: the log resumes with a snapshot, which would change keys that were"
                    + " there before the log: %s. If they may become equal to the source, run"
                    + " picsou connect start --replace, or set %s=%s on a sink that you"
                    + " registered by hand. Otherwise use another cluster")
                .formatted(
                    target,
                    KeyText.someOf(first.items().stream().map(Page.Item::suffix).toList()),
                    EtcdConfig.FOREIGN_KEYS,
                    SettingValues.REPLACE));
      }
    }
  }

  private void failOnWritesSinceCheckpoint(KeyIntervals replicated, KeyValue stored)
      throws InterruptedException {
    foreignKeys.refresh();
    writer.detectForeignWritesAfter(stored.getModRevision());
    List<ByteString> foreignWrites =
        writer.findForeignWrites().entrySet().stream()
            .filter(each -> !each.getValue() && replicated.contains(each.getKey()))
            .map(Map.Entry::getKey)
            .toList();
    // Newer writes still have to be added to the set of foreign keys.
    writer.detectForeignWritesAfter(writer.revision());
    if (!foreignWrites.isEmpty()) {
      throw RsmException.fatal(
          ("another client has written to %s in etcd %s since entry %s was applied. The"
                  + " snapshot that follows would undo that, so nothing was changed. If clients"
                  + " use this cluster now, stop the sink. If not, delete those keys and"
                  + " restart the task, or run"
                  + " picsou connect start --replace. For a sink that you registered by hand, delete"
                  + " key %s and set %s=%s")
              .formatted(
                  KeyText.someOf(foreignWrites),
                  target,
                  stored.getValue().toStringUtf8(),
                  checkpoint,
                  EtcdConfig.FOREIGN_KEYS,
                  SettingValues.REPLACE));
    }
  }
}
