package io.picsou.etcd.replication;

import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every revision of a source can be applied, as one revision of the target. */
@Tag("slow")
class OneRevisionIT {
  @TempDir Path directory;
  private EtcdCluster cluster;
  private EtcdClient client;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
    client = new EtcdClient(cluster.endpoint(0));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private EtcdApplier open(String rsm) throws InterruptedException {
    return EtcdApplier.open(ReaderRun.config(cluster.endpoint(0)), rsm);
  }

  private static RequestOp nested(RequestOp... operations) {
    return RequestOp.newBuilder()
        .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(List.of(operations)))
        .build();
  }

  @Test
  void replicatesAKeyThatOneTransactionPutsAndDeletes(@TempDir Path source) throws Exception {
    try (EtcdCluster a = EtcdCluster.start(source, 1);
        EtcdClient writer = new EtcdClient(a.endpoint(0));
        EtcdApplier applier = open("a")) {
      writer.put("signal", "0");
      writer.txn(
          List.of(nested(putOp("signal", "1"), putOp("x", "1")), nested(deleteOp("signal"))));
      assertThatThrownBy(() -> writer.txn(List.of(nested(deleteOp("x")), nested(putOp("x", "2")))))
          .as("the other order is one that etcd refuses")
          .hasMessageContaining("duplicate key");
      List<Entry> entries = ReaderRun.entries(a.endpoint(0), 0, 2);
      applier.apply(Frame.of(entries));
      applier.flush();
      assertThat(client.content()).containsEntry("x", "1").doesNotContainKey("signal");
    }
  }

  @Test
  void appliesAnyEventsOfOneRevision() throws Exception {
    Random random = new Random(7);
    Map<String, String> expected = new TreeMap<>();
    try (EtcdApplier applier = open("any")) {
      for (long sequence = 1; sequence <= 300; sequence++) {
        List<Operation> operations = events(random, expected);
        long before = client.revision();
        applier.apply(Frame.of(List.of(Entry.of(sequence, new EtcdRevision(operations).encode()))));
        applier.flush();
        assertThat(client.revision()).isEqualTo(before + 1);
        Map<String, String> content = client.content();
        content.keySet().removeAll(List.of("picsou/applied/any", "picsou/applied/begun/any"));
        assertThat(content).as("after %s", operations).isEqualTo(expected);
      }
    }
  }

  /** Generates up to 300 operations on few or many keys, and records their result. */
  private static List<Operation> events(Random random, Map<String, String> content) {
    int count = random.nextInt(10) == 0 ? 300 : random.nextInt(8);
    int keys = 1 + random.nextInt(random.nextBoolean() ? 4 : 400);
    List<Operation> operations = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key = "k" + random.nextInt(keys);
      if (random.nextBoolean()) {
        String value = "v" + random.nextInt();
        operations.add(Operation.put(EtcdClient.bytes(key), EtcdClient.bytes(value)));
        content.put(key, value);
      } else {
        operations.add(Operation.delete(EtcdClient.bytes(key)));
        content.remove(key);
      }
    }
    return operations;
  }

  @Test
  void doesNotOverwriteTheCheckpointsInTheTarget() throws Exception {
    try (EtcdApplier applier = open("own")) {
      Operation checkpoint =
          Operation.put(EtcdClient.bytes("picsou/applied/own"), EtcdClient.bytes("99"));
      Operation data = Operation.put(EtcdClient.bytes("k"), EtcdClient.bytes("v"));
      applier.apply(
          Frame.of(List.of(Entry.of(1, new EtcdRevision(List.of(checkpoint, data)).encode()))));
      applier.flush();
      assertThat(client.content())
          .isEqualTo(
              Map.of("picsou/applied/own", "1", "picsou/applied/begun/own", "v1 1", "k", "v"));
    }
  }
}
