package io.picsou.etcd.replication.write;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.BusyClients;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A writer detects every key that the target's clients write, and does so cheaply. */
class BusyTargetIT {
  private static final ByteString CHECKPOINT = bytes("picsou/mark");
  private static final ByteString SCAN_CHECKPOINT = bytes("picsou/begun");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private EtcdCluster cluster;
  private EtcdClient client;
  private TcpProxy proxy;
  private KvClient target;
  private CheckpointedWriter writer;
  private int written;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException, InterruptedException {
    cluster = EtcdCluster.start(directory, 1);
    client = new EtcdClient(cluster.endpoint(0));
    proxy = TcpProxy.to(cluster.port(0));
    EtcdConfig config = ReaderRun.config(proxy.endpoint(), EtcdConfig.STALL_TIMEOUT, "60000");
    target = new KvClient(config, TIMEOUT);
    writer =
        new CheckpointedWriter(
            target,
            config,
            CHECKPOINT,
            SCAN_CHECKPOINT,
            KeyIntervals.ALL.without(List.of(CHECKPOINT, SCAN_CHECKPOINT)),
            TIMEOUT);
    assertThat(findForeignWrites()).isEmpty();
    write(1);
  }

  @AfterEach
  void stop() throws IOException {
    writer.close();
    target.close();
    proxy.close();
    client.close();
    cluster.close();
  }

  private Map<ByteString, Boolean> findForeignWrites() throws InterruptedException {
    writer.readCheckpoint();
    return writer.findForeignWrites();
  }

  private void write(int keys) throws InterruptedException {
    ChangeSet changes = new ChangeSet();
    for (int i = 0; i < keys; i++) {
      changes.set(bytes("ours/" + ++written), ByteString.EMPTY);
    }
    ByteString checkpoint = SinkCheckpoint.encode(written);
    assertThat(
            writer.write("a test", checkpoint, changes, writer.noForeignWrite(changes), List.of()))
        .isEqualTo(Outcome.WRITTEN);
  }

  /** Each new watch would hold the next transaction up for a tenth of a second. */
  @Test
  void oneWatchServesAllTransactions() throws InterruptedException {
    Set<ByteString> found = new HashSet<>();
    BusyClients busy = new BusyClients(client, "theirs/");
    try (busy) {
      for (int i = 0; i < 50; i++) {
        found.addAll(writer.findForeignWrites().keySet());
        write(1);
      }
    }
    found.addAll(findForeignWrites().keySet());

    assertThat(found.stream().map(ByteString::toStringUtf8)).hasSameElementsAs(busy.keys());
    assertThat(proxy.connections()).as("one for requests, one for the watch").isEqualTo(2);
  }

  @Test
  void aKeyFromJustBeforeTheLastTransactionIsFoundWithoutHistory() throws InterruptedException {
    assertThat(findForeignWrites()).isEmpty();
    client.put("theirs/before", "kept");
    write(1);
    client.compact(client.put("theirs/behind", "kept"));

    assertThat(findForeignWrites())
        .containsOnlyKeys(bytes("theirs/before"), bytes("theirs/behind"));
  }

  @Test
  void aKeyThatKeepsChangingIsFoundAlsoIfACompactionPassesTheWriter() throws InterruptedException {
    client.put("theirs/hot", "1");
    writer.readCheckpoint();
    client.compact(client.put("theirs/hot", "2"));

    assertThat(writer.findForeignWrites()).containsOnlyKeys(bytes("theirs/hot"));
  }

  @Test
  void keysOfAWriterThatHasJustTakenOverAreNotThoseOfClients() throws InterruptedException {
    client.put("theirs/early", "kept");
    writer.readCheckpoint();
    client.txn(List.of(putOp(CHECKPOINT.toStringUtf8(), "2"), putOp("ours/next", "v")));
    client.compact(client.revision());

    assertThat(writer.findForeignWrites()).containsOnlyKeys(bytes("theirs/early"));
  }

  /**
   * Clients keep writing while the writer scans a large target. If their revisions triggered
   * another scan, it would never do anything else. Only a watch finds deletions, which shows here
   * which method was used.
   */
  @Test
  @Tag("slow")
  void aLargeTargetIsNotReadAgainForAShortHistory() throws InterruptedException {
    while (written < 200_000) {
      assertThat(writer.findForeignWrites()).isEmpty();
      write(2_000);
    }
    assertThat(afterManyWrites("first/")).doesNotContainKey(bytes("first/gone"));
    assertThat(afterManyWrites("second/")).containsEntry(bytes("second/gone"), true);
  }

  private Map<ByteString, Boolean> afterManyWrites(String prefix) throws InterruptedException {
    client.put(prefix + "gone", "soon");
    long enough = client.delete(prefix + "gone") + ForeignWriteDetector.MAX_WATCHED_REVISIONS;
    BusyClients busy = new BusyClients(client, prefix);
    try (busy) {
      await().atMost(TIMEOUT).until(() -> client.revision() > enough);
    }
    Map<ByteString, Boolean> found = findForeignWrites();
    assertThat(busy.keys()).allMatch(key -> found.containsKey(bytes(key)));
    return found;
  }
}
