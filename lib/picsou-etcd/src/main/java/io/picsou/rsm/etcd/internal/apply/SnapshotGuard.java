package io.picsou.rsm.etcd.internal.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.config.EtcdConfigDefinition;
import io.picsou.rsm.etcd.internal.conflict.ForeignKeyGuard;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import java.util.List;
import java.util.Map;

/** Keeps a snapshot from undoing what clients of the target have written. Not thread-safe. */
public final class SnapshotGuard {
  private final EtcdCaller target;
  private final CheckpointedWriter writer;
  private final SinkCheckpoint mark;
  private final ForeignKeyGuard foreign;
  private final boolean replaces;

  public SnapshotGuard(
      EtcdConfig config,
      EtcdCaller target,
      CheckpointedWriter writer,
      SinkCheckpoint mark,
      ForeignKeyGuard foreign) {
    this.target = target;
    this.writer = writer;
    this.mark = mark;
    this.foreign = foreign;
    this.replaces = config.replacesForeignKeys();
  }

  /**
   * Makes sure that a snapshot comes to the right place: not to a cluster that has keys of its own
   * before the log's first entry, and not to one to which clients have moved since the last entry.
   *
   * @param carried the keys that the snapshot is about
   */
  void check(KeyIntervals carried) throws InterruptedException {
    KeyValue last = writer.mark();
    if (last.getVersion() > 0) {
      refuseLate(carried, last);
    } else if (!replaces) {
      Page.Reader pages = writer.pages().at(writer.revision(), carried, true);
      Page first = pages.next();
      while (first.items().isEmpty() && !first.last()) {
        first = pages.next();
      }
      if (!first.items().isEmpty()) {
        throw RsmException.fatal(
            ("etcd %s: the log resumes with a snapshot, which would change keys that were"
                    + " there before the log: %s. Set %s=%s if they may become equal to the"
                    + " source; or empty the cluster, or use another one")
                .formatted(
                    target,
                    KeyText.someOf(first.items().stream().map(Page.Item::rest).toList()),
                    EtcdConfig.FOREIGN_KEYS,
                    EtcdConfigDefinition.REPLACE));
      }
    }
  }

  private void refuseLate(KeyIntervals carried, KeyValue last) throws InterruptedException {
    foreign.look();
    writer.lookFrom(last.getModRevision());
    List<ByteString> late =
        writer.others().entrySet().stream()
            .filter(each -> !each.getValue() && carried.contains(each.getKey()))
            .map(Map.Entry::getKey)
            .toList();
    writer.lookFrom(writer.revision()); // newer writes still have to reach the list of others' keys
    if (!late.isEmpty()) {
      throw RsmException.fatal(
          ("another client has written to %s in etcd %s since entry %s was applied. The"
                  + " snapshot that follows would undo that, so nothing was changed. If clients"
                  + " use this cluster now, stop the sink. If not, delete those keys; or delete"
                  + " key %s and set %s=%s")
              .formatted(
                  KeyText.someOf(late),
                  target,
                  last.getValue().toStringUtf8(),
                  mark,
                  EtcdConfig.FOREIGN_KEYS,
                  EtcdConfigDefinition.REPLACE));
    }
  }
}
