package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.ContainerFixture;
import io.picsou.testcontainers.BrokerContainer;
import io.picsou.testcontainers.ConnectContainer;
import io.picsou.testcontainers.EtcdContainers;
import io.picsou.testcontainers.EtcdPair;
import io.picsou.testcontainers.FileLink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.ContainerLaunchException;

/** When a start or a wait of the Testcontainers library fails, its exception has the cause. */
@Tag("slow")
class FixtureFailuresIT {
  private static ContainerFixture fixture;
  private static Path release;

  @TempDir private Path directory;

  @BeforeAll
  static void buildTheRelease() throws Exception {
    fixture = new ContainerFixture(FixtureFailuresIT.class);
    release = fixture.buildRelease();
  }

  @AfterAll
  static void removeTheNetwork() {
    fixture.close();
  }

  @Test
  void aFailedWaitIsExplained() {
    List<BrokerContainer> brokers = new ArrayList<>();
    try (FileLink link =
        link().withSetting("orders-writer", "file.path", "/proc/b-{replica}.txt")) {
      link.withChanges(container -> {
        fixture.customize(container);
        if (container instanceof BrokerContainer broker) {
          // This replaces the exposed ports, which must not break the start.
          brokers.add(broker.withExposedPorts(9092));
        }
      });
      link.append("order 1");
      link.start();

      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() ->
              assertThatThrownBy(() -> link.awaitCopies(List.of("order 1"), Duration.ofSeconds(1)))
                  .hasMessageContainingAll("errors of worker-b", "cannot open /proc/b-"));

      link.cutNetwork();
      link.workerB().kill();
      assertThatThrownBy(() -> link.awaitCopies(List.of("order 1"), Duration.ofSeconds(1)))
          .isInstanceOf(ConditionTimeoutException.class)
          .hasMessageContainingAll(
              "b-2.txt has 0 lines instead of 1",
              "The network between a and b is cut",
              "orders-sender is RUNNING",
              "worker-b is not running");

      brokers.get(0).stop();
      assertThatThrownBy(() -> link.awaitCopies(List.of("order 1"), Duration.ofSeconds(1)))
          .hasMessageContainingAll("kafka is not running", "Last output of kafka");
    }
  }

  @Test
  void aTaskThatFailsEndsTheStartAndIsExplained() {
    try (FileLink link =
        link()
            .withSetting(
                "orders-writer", "consumer.override.interceptor.classes", "example.Missing")) {
      assertThatThrownBy(link::start)
          .satisfies(Throwable::printStackTrace)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("orders-writer has failed", "FAILED", "example.Missing");
    }
  }

  @Test
  void aWorkerThatExitsIsExplained() {
    try (FileLink link = link()) {
      link.withChanges(container -> {
        fixture.customize(container);
        if (container instanceof ConnectContainer worker) {
          worker.withSetting("offset.flush.interval.ms", "soon");
        }
      });

      assertThatThrownBy(link::start)
          .isInstanceOf(CompletionException.class)
          .hasMessageContaining("Invalid value soon for configuration offset.flush.interval.ms");
      assertThatThrownBy(link::start).hasMessageContaining("An earlier start has failed");
      assertThatThrownBy(link::getBootstrapServers).hasMessageContaining("Call start() first");
    }
  }

  @Test
  void aCallBeforeTheStartSaysWhatToDo() {
    try (EtcdPair pair = new EtcdPair(release)) {
      assertThatThrownBy(() -> pair.awaitSameKeys(Duration.ofSeconds(1)))
          .hasMessageContaining("Call start() first");
      assertThatThrownBy(() -> pair.failover("b")).hasMessageContaining("Call start() first");
      assertThatThrownBy(() -> pair.connect(line -> {}, "stop"))
          .hasMessageContaining("Call start() first");
    }
  }

  @Test
  void anEtcdMemberThatExitsIsExplained() {
    try (EtcdContainers etcd =
        new EtcdContainers(
            System.getenv().getOrDefault("ETCD_IMAGE", EtcdContainers.IMAGE),
            fixture.network(),
            "a",
            1)) {
      etcd.members().forEach(fixture::customize);
      etcd.members().get(0).withEnv("ETCD_HEARTBEAT_INTERVAL", "soon");

      assertThatThrownBy(etcd::start)
          .hasMessageContainingAll("etcd member a0 is not running", "ETCD_HEARTBEAT_INTERVAL");
    }
  }

  @Test
  void anImageWithAnotherLayoutIsExplained() {
    try (BrokerContainer broker =
        new BrokerContainer(ContainerFixture.KAFKA_IMAGE, fixture.network())) {
      fixture.customize(broker);
      broker.withTmpFs(Map.of("/opt/kafka", "rw"));

      assertThatThrownBy(broker::start)
          .isInstanceOf(ContainerLaunchException.class)
          .hasMessageContaining("/opt/kafka/bin/kafka-storage.sh: not found");
      assertThat(broker.isRunning()).isFalse();
    }
  }

  private FileLink link() {
    return new FileLink(release, directory)
        .withNetwork(fixture.network())
        .withChanges(fixture::customize);
  }
}
