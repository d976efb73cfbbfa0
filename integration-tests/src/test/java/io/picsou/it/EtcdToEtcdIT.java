package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.local.LocalPorts;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdLogReader;
import io.picsou.rsm.etcd.EtcdRevision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The built archives in real workers between real etcd clusters, while processes are killed: B ends
 * up with exactly what A holds, every receiver got every entry in order, and transactions stayed
 * whole. {@link WorkersIT} does the same with exactly-once support.
 */
@Tag("slow")
class EtcdToEtcdIT {
  private static final Path WORK = TestFiles.workDirectory(EtcdToEtcdIT.class);
  private static final long REVISIONS = 6_000;
  private static final int REPLICAS = 3;
  private static final int WRITING_SECONDS = 180;
  private static final Duration ARRIVAL = Duration.ofSeconds(180);

  /** What Connect does unless it is told otherwise; a killed worker loses a minute of offsets. */
  private static final Map<String, String> CONNECT_DEFAULTS =
      Map.of("exactly.once.source.support", "disabled", "offset.flush.interval.ms", "60000");

  @Test
  void everyReplicaOfBGetsEveryEntryOfAThoughProcessesAreKilled() throws Exception {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster a = EtcdCluster.start(WORK.resolve("a"), REPLICAS);
        EtcdCluster b = EtcdCluster.start(WORK.resolve("b"), REPLICAS);
        KafkaProcess kafka = KafkaProcess.start(WORK.resolve("kafka"));
        ConnectProcess workerA =
            ConnectProcess.start(WORK, "a", kafka.bootstrap(), plugins, CONNECT_DEFAULTS);
        ConnectProcess workerB =
            ConnectProcess.start(WORK, "b", kafka.bootstrap(), plugins, CONNECT_DEFAULTS)) {
      for (int i = 0; i < REPLICAS; i++) {
        kafka.createTopic("a-" + i, 1);
        kafka.createTopic("b-" + i, 1);
      }
      ExampleConnectors connectors =
          ExampleConnectors.oneByOne(addresses(a, b), Set.of("exactly.once.support"));
      connectors.register("b", workerB.rest());
      connectors.register("a", workerA.rest());

      writeAndKill(a, b, workerA, workerB);

      long last = lastSequence(a);
      for (int i = 0; i < REPLICAS; i++) {
        Copies.awaitWholeLog(new TopicLog(kafka.bootstrap(), "b-" + i), last, false);
      }
      Copies.awaitSameContent(a, b);
      assertTransactionsWhole(b);
      assertAppliedOnce(b, last);
    }
  }

  /**
   * Kills the worker with all receivers, before it has stored any offset: they come back with less
   * than they have acknowledged. Then a member of either cluster, and the worker with all senders.
   */
  private static void writeAndKill(
      EtcdCluster a, EtcdCluster b, ConnectProcess workerA, ConnectProcess workerB)
      throws Exception {
    try (EtcdWorkload workload = new EtcdWorkload(a, REVISIONS + 1, 20260101);
        EtcdClient observer = new EtcdClient(a.endpoint(0))) {
      awaitRevision(observer, REVISIONS / 4);
      workerB.kill();
      workerB.restart();
      awaitRevision(observer, REVISIONS / 2);
      a.kill(1);
      b.kill(2);
      workerA.kill();
      awaitRevision(observer, REVISIONS * 3 / 4);
      workerA.restart();
      a.restart(1);
      b.restart(2);
      workload.await(WRITING_SECONDS);
    }
  }

  private static void awaitRevision(EtcdClient observer, long revision) {
    await().atMost(Duration.ofSeconds(WRITING_SECONDS)).until(() -> observer.revision() > revision);
  }

  /** Entry k is revision k + 1: a new cluster begins at revision 1, without any entry. */
  private static long lastSequence(EtcdCluster cluster) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
      long last = client.revision() - 1;
      assertThat(last).isGreaterThanOrEqualTo(REVISIONS);
      return last;
    }
  }

  /** In no revision of B was a part of a group changed, or were its keys changed differently. */
  private static void assertTransactionsWhole(EtcdCluster cluster) throws InterruptedException {
    long transactions = 0;
    for (Entry entry : log(cluster, EtcdWorkload.GROUPS)) {
      transactions += assertGroupsWhole(entry);
    }
    assertThat(transactions).isPositive();
  }

  /**
   * Every transaction of the applier moves its mark; one that repeated an entry would move it back.
   */
  private static void assertAppliedOnce(EtcdCluster cluster, long last)
      throws InterruptedException {
    List<Long> marks = new ArrayList<>();
    for (Entry entry : log(cluster, EtcdConfig.DEFAULT_APPLIED_PREFIX)) {
      for (EtcdRevision.Operation operation : EtcdRevision.decode(entry.payload()).operations()) {
        if (operation.key().toStringUtf8().equals(EtcdConfig.DEFAULT_APPLIED_PREFIX + "a")) {
          marks.add(Long.parseLong(operation.value().toStringUtf8()));
        }
      }
    }
    assertThat(marks).isSorted().doesNotHaveDuplicates().endsWith(last);
  }

  /** A cluster's own log, with what was done to the keys under a prefix. */
  private static List<Entry> log(EtcdCluster cluster, String prefix) throws InterruptedException {
    EtcdConfig config =
        EtcdConfig.of(
            Map.of(
                EtcdConfig.ENDPOINTS,
                cluster.endpoint(0),
                EtcdConfig.INCLUDE,
                prefix,
                EtcdConfig.FORWARD_APPLIED,
                "true",
                // So that the marks count as ordinary keys.
                EtcdConfig.APPLIED_PREFIX,
                "none/"));
    List<Entry> entries = new ArrayList<>();
    long last = lastRevision(cluster) - 1;
    try (EtcdLogReader reader = EtcdLogReader.open(config, 0, null)) {
      while (entries.size() < last) {
        Frame frame = reader.read(1 << 20, ARRIVAL);
        assertThat(frame).as("B's log after %d", entries.size()).isNotNull();
        entries.addAll(frame.entries());
      }
    }
    return entries;
  }

  private static int assertGroupsWhole(Entry entry) {
    Map<String, Map<String, String>> groups = new HashMap<>();
    for (EtcdRevision.Operation operation : EtcdRevision.decode(entry.payload()).operations()) {
      String key = operation.key().toStringUtf8();
      String value = operation.deletes() ? "(deleted)" : operation.value().toStringUtf8();
      String group = key.substring(0, key.lastIndexOf('/'));
      groups.computeIfAbsent(group, name -> new HashMap<>()).put(key, value);
    }
    groups
        .values()
        .forEach(
            group -> {
              assertThat(group).as("entry %d", entry.sequence()).hasSize(EtcdWorkload.GROUP_SIZE);
              assertThat(group.values().stream().distinct()).hasSize(1);
            });
    return groups.size();
  }

  private static long lastRevision(EtcdCluster cluster) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
      return client.revision();
    }
  }

  /** Where this run has what the examples have in containers. */
  private static Map<String, String> addresses(EtcdCluster a, EtcdCluster b) {
    Map<String, String> addresses = new HashMap<>();
    for (int i = 0; i < REPLICAS; i++) {
      addresses.put("http://a" + i + ":2379", a.endpoint(i));
      addresses.put("http://b" + i + ":2379", b.endpoint(i));
      addresses.put("worker-b:710" + i, "localhost:" + LocalPorts.next());
    }
    return addresses;
  }
}
