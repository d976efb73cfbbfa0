package io.picsou.etcd.replication.write;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks {@link GuardedTransactions} and {@link BatchSizeLimit} against the behavior of etcd. */
class LargeTransactionsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private EtcdCluster cluster;
  private KvClient target;
  private CheckpointedWriter writer;

  private void openWriter(String... settings) throws InterruptedException {
    EtcdConfig config = ReaderRun.config(cluster.endpoint(0), settings);
    target = new KvClient(config, TIMEOUT);
    KeyIntervals scope = KeyIntervals.ofPrefixes(List.of(bytes("copy/")));
    writer =
        new CheckpointedWriter(
            target, config, bytes("picsou/checkpoint"), bytes("picsou/scanned"), scope, TIMEOUT);
    writer.readCheckpoint();
    writer.detectForeignWritesAfter(writer.revision());
  }

  @AfterEach
  void close() {
    writer.close();
    target.close();
    cluster.close();
  }

  /** Every key has a lease, which doubles the number of operations. */
  private Outcome write(int keys, String value) throws InterruptedException {
    ChangeSet changes = new ChangeSet();
    for (int i = 0; i < keys; i++) {
      changes.set(bytes("copy/" + i), bytes(value), new KeyLease(7, 1));
    }
    ByteString checkpoint = bytes(Long.toString(writer.revision()));
    return writer.write("a test", checkpoint, changes, writer.noForeignWrite(changes), List.of());
  }

  @Test
  void aForeignWriteToAnyKeyAbortsTheWholeTransactionOnEveryMember() throws Exception {
    cluster = EtcdCluster.start(directory, 3);
    openWriter();
    int keys = writer.maxBatchKeys();
    assertThat(keys).isEqualTo(2_048);
    assertThat(write(keys, "first")).isEqualTo(Outcome.WRITTEN);

    for (int conflicting : new int[] {0, 63, 64, 1_000, keys - 1}) {
      String key = "copy/" + conflicting;
      long revision;
      try (EtcdClient client = cluster.client(1)) {
        revision = client.put(key, "foreign");
      }
      assertThat(write(keys, "second")).isEqualTo(Outcome.REFUSED);
      for (int member = 0; member < cluster.size(); member++) {
        try (EtcdClient client = cluster.client(member)) {
          // This linearizable read also waits until the member has caught up.
          assertThat(client.get(key).getModRevision()).isEqualTo(revision);
          assertThat(client.revision()).as("the revision of member %d", member).isEqualTo(revision);
        }
      }
      assertThat(writer.findForeignWrites()).containsOnlyKeys(bytes(key));
    }

    long before = writer.revision();
    assertThat(write(keys, "third")).isEqualTo(Outcome.WRITTEN);
    assertThat(writer.revision()).isEqualTo(before + 1);
    try (EtcdClient client = cluster.client(2)) {
      assertThat(client.content("copy/").values()).hasSize(keys).containsOnly("third");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 31, 32, 129})
  @Tag("slow")
  void everyBatchSizeFitsTheLimitOfOperations(int maxTxnOps) throws Exception {
    cluster = EtcdCluster.start(directory, 1, "--max-txn-ops=" + maxTxnOps);
    openWriter(EtcdConfig.TXN_OPS, Integer.toString(maxTxnOps));
    for (int keys = 1; keys <= Math.min(maxTxnOps + 2, writer.maxBatchKeys()); keys++) {
      assertThat(write(keys, "value")).as("%d keys", keys).isEqualTo(Outcome.WRITTEN);
    }
    assertThat(write(writer.maxBatchKeys(), "value")).isEqualTo(Outcome.WRITTEN);
  }

  @Test
  void aUserWhoCannotWatchFindsTheForeignWrite() throws Exception {
    Map<String, String> root = Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");
    cluster = EtcdCluster.start(directory, 1, root);
    Etcdctl.addUser(cluster, "writer", List.of("copy/", "picsou/"), List.of());
    Etcdctl.enableAuthentication(cluster);
    openWriter(EtcdConfig.USER, "writer", EtcdConfig.PASSWORD, "secret");
    assertThat(write(500, "first")).isEqualTo(Outcome.WRITTEN);

    try (EtcdClient client = cluster.client(0)) {
      for (String key : List.of("copy/400", "copy/3")) {
        client.put(key, "foreign");
        assertThat(write(500, "second")).isEqualTo(Outcome.REFUSED);
        assertThat(writer.findForeignWrites()).containsOnlyKeys(bytes(key));
        assertThat(write(500, "third")).isEqualTo(Outcome.WRITTEN);
      }

      int large = writer.maxBatchKeys() + 1;
      client.put("copy/7", "foreign");
      assertThat(write(1, "own")).isEqualTo(Outcome.WRITTEN);
      assertThat(write(large, "fourth")).isEqualTo(Outcome.REFUSED);
      assertThat(writer.findForeignWrites()).containsOnlyKeys(bytes("copy/7"));
      assertThat(write(large, "fifth")).isEqualTo(Outcome.WRITTEN);
    }
  }

  @ParameterizedTest
  @CsvSource({"1572864, true", "1000000, false", "600000, false"})
  void batchesGrowOnlyIfTheTargetAcceptsThem(int maxRequestBytes, boolean grows) throws Exception {
    cluster = EtcdCluster.start(directory, 1, "--max-request-bytes=" + maxRequestBytes);
    openWriter();
    long large = 1_200_000;
    assertThat(writer.fits(large)).as("before the link has proved fast").isFalse();
    assertThat(write(1, "x".repeat(300_000))).isEqualTo(Outcome.WRITTEN);

    assertThat(writer.fits(large)).isEqualTo(grows);
    assertThat(writer.fits(BatchSizeLimit.INITIAL_BYTES)).isTrue();
    try (EtcdClient client = cluster.client(0)) {
      assertThat(client.revision()).as("the probe writes nothing").isEqualTo(writer.revision());
    }
  }
}
