package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what {@code picsou status} reports for an etcd mirror whose target and worker fail. */
@Tag("slow")
class MirrorStatusIT {
  private static final Path WORK = TestFiles.workDirectory(MirrorStatusIT.class);
  private static final int REPLICAS = 3;

  /** A busy machine must not cause an election, which would fail the test's own writes. */
  private static final String STABLE_LEADER = "--election-timeout=5000";

  private static final int MISSING = 60;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final int jmxA = LocalPorts.next();
  private final int jmxB = LocalPorts.next();

  @Test
  void reportsFaultsAndMissingMetrics() throws Exception {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster a = EtcdCluster.start(WORK.resolve("a"), REPLICAS, STABLE_LEADER);
        EtcdCluster b = EtcdCluster.start(WORK.resolve("b"), REPLICAS);
        KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess workerA = worker("a", kafka, plugins, jmxA);
        ConnectProcess workerB = worker("b", kafka, plugins, jmxB)) {
      ExampleConnectors connectors = ExampleConnectors.wholeSides(addresses(a, b));
      connectors.register("b", workerB.rest());
      connectors.register("a", workerA.rest());
      String workers = workerA.address() + "," + workerB.address();
      String jmx = "localhost:" + jmxA + ",localhost:" + jmxB;
      put(a, 1);
      ReplicationAssertions.awaitSameContent(a.endpoint(0), b.endpoint(2));

      expect(0, "Everything keeps up.", workers, "--jmx", jmx);
      expect(3, "how far worker " + workerB.address(), workers, "--jmx", "localhost:" + jmxA);

      for (int i = 0; i < REPLICAS; i++) {
        b.kill(i);
      }
      put(a, MISSING);
      String[] strict = {workers, "--jmx", jmx, "--max-lag-seconds=5"};
      await().atMost(TIMEOUT).untilAsserted(() -> assertSinkLags(status(1, strict)));

      workerB.kill();
      expect(1, "sender 0 of link a-to-b is connected to 0 of 3 receivers.", strict);
    }
  }

  /** The lag also counts the keys that the source writes itself, if they came too late for b. */
  private static void assertSinkLags(String output) {
    long lag = lastEntry(output, "etcd-source") - lastEntry(output, "etcd-sink");
    assertThat(lag).as(output).isGreaterThanOrEqualTo(MISSING);
    assertThat(output).contains("etcd-sink is " + lag + " entries or ");
  }

  private static long lastEntry(String output, String connector) {
    Matcher row = Pattern.compile(connector + " +\\S+ +running +(\\d+)").matcher(output);
    assertThat(row.find()).as(output).isTrue();
    return Long.parseLong(row.group(1));
  }

  private static ConnectProcess worker(String side, KafkaProcess kafka, Path plugins, int jmx) {
    KafkaJvm jvm = KafkaJvm.USUAL.withJmx(jmx);
    return ConnectProcess.start(WORK, side, kafka.bootstrap(), plugins, Map.of(), jvm);
  }

  private static void put(EtcdCluster cluster, int keys) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
      for (int i = 0; i < keys; i++) {
        client.put("key" + i, "value");
      }
    }
  }

  private static void expect(int exitCode, String message, String... arguments) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(status(exitCode, arguments)).contains(message));
  }

  /** Maps the container addresses in the examples to the addresses of this test's processes. */
  private static Map<String, String> addresses(EtcdCluster a, EtcdCluster b) {
    int first = LocalPorts.range(REPLICAS);
    String ports = first + "-" + (first + REPLICAS - 1);
    Map<String, String> addresses = new HashMap<>();
    for (int i = 0; i < REPLICAS; i++) {
      addresses.put("http://a" + i + ":2379", a.endpoint(i));
      addresses.put("http://b" + i + ":2379", b.endpoint(i));
    }
    addresses.put("worker-b:7100-7109", "localhost:" + ports);
    addresses.put("0.0.0.0:7100-7109", "localhost:" + ports);
    return addresses;
  }
}
