package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.connect.MovingClients;
import io.picsou.cli.connect.Operator;
import io.picsou.local.LocalPorts;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What an operator does on the hard days, by the commands of docs/operations.md alone, while
 * clients write: they move to the other side and back, and over again, and one side is lost. No key
 * is missing or old in the end.
 */
@Tag("slow")
class FailoverIT {
  private static final Path WORK = TestFiles.workDirectory(FailoverIT.class);
  private static final Path PAIR = WORK.resolve("pair.properties");
  private static final int REPLICAS = Integer.getInteger("picsou.replicas", 3);
  private static final int OLD_KEYS = 500;

  private EtcdCluster a;
  private EtcdCluster b;
  private Operator operator;

  @Test
  void clientsMoveAndNothingIsLostOrOld() throws Exception {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster first = EtcdCluster.start(WORK.resolve("a"), REPLICAS);
        EtcdCluster second = EtcdCluster.start(WORK.resolve("b"), REPLICAS);
        KafkaProcess kafka = KafkaProcess.start(WORK.resolve("kafka"));
        ConnectProcess workerA = ConnectProcess.start(WORK, "a", kafka.bootstrap(), plugins);
        ConnectProcess workerB = ConnectProcess.start(WORK, "b", kafka.bootstrap(), plugins);
        MovingClients clients = new MovingClients()) {
      a = first;
      b = second;
      describe(workerA, workerB);
      putOldKeys(clients);
      operator = new Operator(PAIR, clients, Map.of("a", a, "b", b));
      clients.writeTo(a);
      refusesToReplaceKeysOfOthers();
      assertThat(operator.connect(0, "start", "a", "b")).contains("b has all");
      assertThat(operator.connect(0, "stop")).contains("Nothing is copied any more");
      assertThat(operator.connect(0, "start", "a", "b")).contains("started", "b has all");

      assertThat(operator.connect(0, "failover", "b")).contains("a has all");
      assertThat(operator.connect(0, "failover", "a")).contains("b has all");
      assertThat(operator.connect(0, "failover", "b")).contains("a has all");
      assertThat(operator.connect(0, "failover", "b")).as("the same again").contains("a has all");
      clients.assertNothingIsLostOrOld(a, b);

      loseB(workerB);
      clients.assertNothingIsLostOrOld(a, b);
    }
  }

  /** The cluster that clients write to dies with its worker, after a write that has not left it. */
  private void loseB(ConnectProcess workerB) throws Exception {
    workerB.kill();
    try (EtcdClient late = new EtcdClient(b.endpoint(0))) {
      late.put("late", "1");
    }
    for (int i = 0; i < REPLICAS; i++) {
      b.kill(i);
    }
    assertThat(operator.connect(1, "failover", "a")).contains("no worker of b answers");
    assertThat(operator.connect(0, "failover", "a", "--lost")).contains("a has no copy yet");

    b.restartAll(IntStream.range(0, REPLICAS).toArray());
    workerB.restart();
    assertThat(operator.connect(1, "failover", "a")).contains("key late", "--replace");
    assertThat(operator.connect(0, "failover", "a", "--lost")).contains("b has all");
  }

  private void refusesToReplaceKeysOfOthers() {
    try (EtcdClient client = new EtcdClient(b.endpoint(0))) {
      client.put("mine", "1");
      assertThat(operator.connect(1, "start", "a", "b")).contains("key mine", "--replace");
      client.delete("mine");
    }
  }

  /** Keys that are older than what etcd still has of its history. */
  private void putOldKeys(MovingClients clients) {
    try (EtcdClient client = new EtcdClient(a.endpoint(0))) {
      for (int i = 0; i < OLD_KEYS; i++) {
        client.put("old/" + i, "x");
        clients.expected().put("old/" + i, "x");
      }
      client.compact(client.revision());
    }
  }

  /** Writes the only file that the commands need. */
  private void describe(ConnectProcess workerA, ConnectProcess workerB) throws IOException {
    int portsA = LocalPorts.range(REPLICAS);
    int portsB = LocalPorts.range(REPLICAS);
    Files.write(
        PAIR,
        List.of(
            "a.etcd.endpoints=" + a.endpoints(),
            "a.workers=" + workerA.address(),
            "a.picsou.receiving.places=localhost:" + ports(portsA),
            "a.picsou.listen=localhost:" + ports(portsA),
            "b.etcd.endpoints=" + b.endpoints(),
            "b.workers=" + workerB.address(),
            "b.picsou.receiving.places=localhost:" + ports(portsB),
            "b.picsou.listen=localhost:" + ports(portsB)));
  }

  private static String ports(int first) {
    return first + "-" + (first + REPLICAS - 1);
  }
}
