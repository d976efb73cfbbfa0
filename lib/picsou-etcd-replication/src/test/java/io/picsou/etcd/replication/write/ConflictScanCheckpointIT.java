package io.picsou.etcd.replication.write;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A writer that takes over finds the keys of clients, and does not mistake its predecessors' keys
 * for foreign ones.
 */
class ConflictScanCheckpointIT {
  private static final String CHECKPOINT = "picsou/mark";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private EtcdCluster cluster;
  private EtcdClient client;
  private KvClient target;
  private CheckpointedWriter writer;

  @BeforeEach
  void start() throws InterruptedException {
    cluster = EtcdCluster.start(directory.resolve("etcd"), 1);
    client = new EtcdClient(cluster.endpoint(0));
    target = new KvClient(ReaderRun.config(cluster.endpoint(0)), TIMEOUT);
    writer = open();
    write("ours/1");
  }

  @AfterEach
  void stop() {
    writer.close();
    target.close();
    client.close();
    cluster.close();
  }

  private CheckpointedWriter open() throws InterruptedException {
    EtcdConfig config = ReaderRun.config(cluster.endpoint(0));
    KeyIntervals scope = KeyIntervals.ALL.without(List.of(bytes("picsou/")));
    CheckpointedWriter next =
        new CheckpointedWriter(
            target, config, bytes(CHECKPOINT), bytes("picsou/begun"), scope, TIMEOUT);
    next.readCheckpoint();
    return next;
  }

  private void write(String key) throws InterruptedException {
    writer.findForeignWrites();
    ChangeSet changes = new ChangeSet();
    changes.set(bytes(key), bytes("v"));
    assertThat(
            writer.write("a test", bytes(key), changes, writer.noForeignWrite(changes), List.of()))
        .isEqualTo(Outcome.WRITTEN);
  }

  private long writeAsAnOlderRelease(String key) {
    client.txn(List.of(putOp(CHECKPOINT, key), putOp(key, "v")));
    return client.revision();
  }

  private Set<ByteString> foundByTheNext() throws InterruptedException {
    try (CheckpointedWriter next = open()) {
      return next.findForeignWrites().keySet();
    }
  }

  @Test
  void afterACompaction() throws InterruptedException {
    write("ours/2");
    client.put("theirs", "kept");
    write("ours/3");
    client.compact(client.revision());

    assertThat(foundByTheNext()).containsOnly(bytes("theirs"));
  }

  @Test
  void afterAnOlderReleaseThatDidNotUpdateIt() throws InterruptedException {
    writeAsAnOlderRelease("ours/2");
    client.put("theirs", "kept");
    writeAsAnOlderRelease("ours/3");
    assertThat(foundByTheNext()).containsOnly(bytes("theirs"));

    client.compact(writeAsAnOlderRelease("ours/4"));
    assertThat(foundByTheNext()).doesNotContain(bytes("ours/1"), bytes("ours/2"), bytes("ours/3"));
  }

  /** The checkpoint is unchanged, but revision numbers that the writer has seen are reused. */
  @Test
  void afterARestoreThatOnlyTookBackWritesOfClients() throws InterruptedException {
    Path backup = directory.resolve("backup");
    Etcdctl.save(cluster, backup);
    for (int i = 0; i < 5; i++) {
      client.put("lost/" + i, "with the restore");
    }
    writer.readCheckpoint();
    writer.findForeignWrites();
    cluster.restore(backup, true);
    try (EtcdClient restored = new EtcdClient(cluster.endpoint(0))) {
      restored.put("theirs", "kept");
    }
    write("ours/2");

    assertThat(writer.findForeignWrites()).containsOnlyKeys(bytes("theirs"));
    assertThat(foundByTheNext()).containsOnly(bytes("theirs"));
  }
}
