package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the four example connectors on several workers per side, and kills and restarts workers
 * while clients write to A. Connect must move the replicas without any manual step.
 *
 * <p>{@code -Dpicsou.workers=3} is more thorough: it also restarts all workers one after the other,
 * adds one, and stops the receiving side for as long as {@code -Dpicsou.away.seconds} says. With
 * {@code -Dpicsou.exactly.once=false} topics may contain duplicates, but the target still applies
 * each entry once.
 */
@Tag("slow")
class WorkersIT {
  private static final Path WORK = TestFiles.workDirectory(WorkersIT.class);
  private static final int WORKERS = Integer.getInteger("picsou.workers", 2);
  private static final int OFFLINE_SECONDS = Integer.getInteger("picsou.away.seconds", 0);
  private static final boolean EXACTLY_ONCE =
      Boolean.parseBoolean(System.getProperty("picsou.exactly.once", "true"));
  private static final int REPLICAS = 3;
  private static final int REVISIONS = 3_000;
  private static final int WRITING_SECONDS = 180;

  private final List<ConnectProcess> workersA = new ArrayList<>();
  private final List<ConnectProcess> workersB = new ArrayList<>();
  private Path plugins;
  private EtcdCluster a;
  private long revisions = 1;

  /** A fault that is injected while clients write to A. */
  private interface Fault {
    void inject() throws InterruptedException;
  }

  @Test
  void replicasResumeOnOtherWorkers() throws Exception {
    plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (EtcdCluster source = EtcdCluster.start(WORK.resolve("a"), REPLICAS);
        EtcdCluster target = EtcdCluster.start(WORK.resolve("b"), REPLICAS);
        KafkaProcess kafka = KafkaProcess.shared()) {
      a = source;
      for (int i = 0; i < WORKERS; i++) {
        workersA.add(worker("a", i, kafka));
        workersB.add(worker("b", i, kafka));
      }
      ExampleConnectors connectors = ExampleConnectors.wholeSides(addresses(source, target));
      connectors.register("b", workersB.get(0).rest());
      connectors.register("a", workersA.get(0).rest());

      writeDuring(() -> workersB.get(0).kill());
      writeDuring(() -> workersB.get(0).restart());
      writeDuring(() -> workersA.get(1).kill());
      writeDuring(() -> workersA.get(1).restart());
      if (WORKERS > 2) {
        writeDuring(this::restartAll);
        writeDuring(() -> workersB.add(worker("b", WORKERS, kafka)));
        writeDuring(this::stopTheReceivingSide);
      }

      for (int i = 0; i < REPLICAS; i++) {
        ReplicationAssertions.awaitWholeLog(
            new TopicLog(kafka.bootstrap(), "b", i), revisions - 1, EXACTLY_ONCE);
      }
      ReplicationAssertions.awaitSameContent(source.endpoint(0), target.endpoint(2));
      connectors.of("a").keySet().forEach(workersA.get(0).rest()::awaitRunning);
      connectors.of("b").keySet().forEach(workersB.get(0).rest()::awaitRunning);
    } finally {
      workersA.forEach(ConnectProcess::close);
      workersB.forEach(ConnectProcess::close);
    }
  }

  private ConnectProcess worker(String side, int index, KafkaProcess kafka) {
    Map<String, String> overrides =
        Map.of("exactly.once.source.support", EXACTLY_ONCE ? "enabled" : "disabled");
    Path directory = WORK.resolve(side + "-" + index);
    return ConnectProcess.start(directory, side, kafka.bootstrap(), plugins, overrides);
  }

  private void writeDuring(Fault fault) throws Exception {
    try (EtcdWorkload workload =
            new EtcdWorkload(List.of(a.endpoints().split(",")), revisions + REVISIONS, revisions);
        EtcdClient observer = new EtcdClient(a.endpoint(0))) {
      fault.inject();
      workload.await(WRITING_SECONDS);
      // The read is linearizable, because this member may lag behind the other members.
      long now = observer.read(key -> {});
      assertThat(now).isGreaterThanOrEqualTo(revisions + REVISIONS);
      revisions = now;
    }
  }

  private void restartAll() {
    for (List<ConnectProcess> side : List.of(workersA, workersB)) {
      for (ConnectProcess worker : side) {
        worker.stop();
        worker.restart();
      }
    }
  }

  private void stopTheReceivingSide() throws InterruptedException {
    workersB.forEach(ConnectProcess::stop);
    TimeUnit.SECONDS.sleep(OFFLINE_SECONDS);
    workersB.forEach(ConnectProcess::restart);
  }

  /** Maps the container addresses in the examples to the addresses of this test's processes. */
  private static Map<String, String> addresses(EtcdCluster a, EtcdCluster b) {
    int first = LocalPorts.range(WORKERS * REPLICAS);
    String ports = first + "-" + (first + WORKERS * REPLICAS - 1);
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
