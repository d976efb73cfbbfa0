package io.picsou.etcd.replication.write;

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
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointedWriterIT {
  private static final ByteString CHECKPOINT = EtcdClient.bytes("picsou/mark");
  private static final ByteString SCAN_CHECKPOINT = EtcdClient.bytes("picsou/begun");

  /** A client writes after the check for foreign writes, but before the transaction. */
  @Test
  void refusesToReplaceWhatAClientHasJustWritten(@TempDir Path directory) throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
      EtcdConfig config = ReaderRun.config(cluster.endpoint(0));
      Duration timeout = Duration.ofSeconds(20);
      KeyIntervals scope = KeyIntervals.ALL.without(List.of(CHECKPOINT, SCAN_CHECKPOINT));
      try (KvClient target = new KvClient(config, timeout);
          CheckpointedWriter writer =
              new CheckpointedWriter(target, config, CHECKPOINT, SCAN_CHECKPOINT, scope, timeout)) {
        writer.readCheckpoint();
        writer.detectForeignWritesAfter(writer.revision());
        assertThat(write(writer, "k", "ours")).isEqualTo(Outcome.WRITTEN);

        assertThat(writer.findForeignWrites()).isEmpty();
        client.put("k", "theirs");
        assertThat(write(writer, "k", "ours again")).isEqualTo(Outcome.REFUSED);
        assertThat(client.content()).containsEntry("k", "theirs");
        assertThat(writer.findForeignWrites()).containsOnlyKeys(EtcdClient.bytes("k"));

        client.put("other", "theirs");
        assertThat(write(writer, "mine", "ours")).isEqualTo(Outcome.WRITTEN);
      }
    }
  }

  /** Its user may read and write its own keys only, so it cannot watch what clients write. */
  @Test
  void protectsForeignWritesWithoutPermissionToWatch(@TempDir Path directory) throws Exception {
    Map<String, String> operator = Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1, operator)) {
      Etcdctl.addUser(cluster, "writer", List.of("copy/", "picsou/"), List.of());
      Etcdctl.enableAuthentication(cluster);
      EtcdConfig config =
          ReaderRun.config(
              cluster.endpoint(0), EtcdConfig.USER, "writer", EtcdConfig.PASSWORD, "secret");
      Duration timeout = Duration.ofSeconds(20);
      KeyIntervals scope = KeyIntervals.ofPrefixes(List.of(EtcdClient.bytes("copy/")));
      try (EtcdClient client = cluster.client(0);
          KvClient target = new KvClient(config, timeout);
          CheckpointedWriter writer =
              new CheckpointedWriter(target, config, CHECKPOINT, SCAN_CHECKPOINT, scope, timeout)) {
        writer.readCheckpoint();
        writer.detectForeignWritesAfter(writer.revision());
        assertThat(write(writer, "copy/k", "ours")).isEqualTo(Outcome.WRITTEN);
        client.put("copy/other", "theirs");
        writer.readCheckpoint();
        assertThat(writer.findForeignWrites()).containsOnlyKeys(EtcdClient.bytes("copy/other"));
        assertThat(write(writer, "copy/k", "ours again")).isEqualTo(Outcome.WRITTEN);

        client.put("copy/k", "theirs");
        assertThat(write(writer, "copy/k", "ours at last")).isEqualTo(Outcome.REFUSED);
        assertThat(client.content()).containsEntry("copy/k", "theirs");
      }
    }
  }

  private static Outcome write(CheckpointedWriter writer, String key, String value)
      throws InterruptedException {
    ChangeSet changes = new ChangeSet();
    changes.set(EtcdClient.bytes(key), EtcdClient.bytes(value));
    ByteString checkpoint = EtcdClient.bytes(value);
    return writer.write("a test", checkpoint, changes, writer.noForeignWrite(changes), List.of());
  }
}
