package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.it.fixtures.ContainerFixture;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.log.GeneratorReader;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.rsm.file.LogFiles;
import io.picsou.rsm.file.LogReport;
import io.picsou.testcontainers.ConnectContainer;
import io.picsou.testcontainers.PicsouContainer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.lifecycle.Startables;

/** Runs {@code picsou shim} from the release archive on three brokers, each in a container. */
@Tag("slow")
@Tag("ci")
class KafkaBaselineIT {
  private static final int BROKERS = 3;
  private static final int REPLICAS = 4;
  private static final int ENTRIES = 20_000;
  private static final int SMALL_BYTES = 100;
  private static final int LARGE_BYTES = 1_000_000;
  private static final int LARGE_EVERY = 1_000;
  private static final int STOP_TIMEOUT_SECONDS = 60;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String SOURCE = "source.log";

  private final List<GenericContainer<?>> brokers = new ArrayList<>();
  private final List<PicsouContainer> producers = new ArrayList<>();
  private final List<PicsouContainer> consumers = new ArrayList<>();
  private ContainerFixture fixture;

  @BeforeEach
  void describeContainers() throws Exception {
    fixture = new ContainerFixture(KafkaBaselineIT.class);
    for (int i = 0; i < BROKERS; i++) {
      brokers.add(broker(i));
    }
    Path archive = TestFiles.only(fixture.buildRelease(), "picsou-*.tar.gz");
    for (int i = 0; i < REPLICAS; i++) {
      producers.add(shim(archive, "produce", i, SOURCE, "source=file", "replica=" + i));
      consumers.add(shim(archive, "consume", i, target(i), "target=file", "file.permissions=644"));
    }
  }

  @AfterEach
  void removeContainers() {
    Stream.of(producers, consumers, brokers).flatMap(List::stream).forEach(GenericContainer::stop);
    fixture.close();
  }

  @Test
  void everyConsumerGetsTheLogDespiteAKilledBrokerAndRestartedShims() throws IOException {
    appendHalfOfTheLog(1);
    Startables.deepStart(brokers).join();
    Startables.deepStart(Stream.concat(producers.stream(), consumers.stream())).join();
    awaitDelivered(ENTRIES / 10);

    producers.get(1).kill();
    // Testcontainers stops a container with SIGKILL.
    brokers.get(0).stop();
    appendHalfOfTheLog(ENTRIES / 2 + 1);
    producers.get(1).restart();
    assertStopsCleanly(consumers.get(2));
    consumers.get(2).restart();

    awaitDelivered(ENTRIES);
    consumers.forEach(KafkaBaselineIT::assertStopsCleanly);
    LogReport expected = LogFiles.verify(file(SOURCE));
    assertThat(expected.entries()).isEqualTo(ENTRIES);
    for (int i = 0; i < REPLICAS; i++) {
      assertThat(LogFiles.verify(file(target(i)))).as("log of consumer %d", i).isEqualTo(expected);
    }

    assertStopsCleanly(producers.get(0));
    Files.delete(file(SOURCE));
    try (FileLogAppender log = FileLogAppender.open(file("other.log"))) {
      for (long sequence = 1; sequence <= ENTRIES; sequence++) {
        log.append(Frame.of(List.of(Entry.of(sequence, new byte[1]))));
      }
    }
    Files.move(file("other.log"), file(SOURCE));
    producers.get(0).restart();
    await().atMost(TIMEOUT).until(() -> !producers.get(0).isRunning());
    assertThat(producers.get(0).getLogs()).contains("differs from the one in topic");
  }

  private GenericContainer<?> broker(int id) {
    String host = "kafka" + id;
    GenericContainer<?> broker =
        ConnectContainer.broker(ContainerFixture.KAFKA_IMAGE, fixture.network())
            .withNetworkAliases(host);
    ContainerFixture.override(
        broker,
        "broker.properties",
        Map.of(
            "node.id",
            Integer.toString(id),
            "controller.quorum.voters",
            "0@kafka0:9093,1@kafka1:9093,2@kafka2:9093",
            "listeners",
            "PLAINTEXT://:9092,CONTROLLER://:9093",
            "advertised.listeners",
            "PLAINTEXT://" + host + ":9092",
            "offsets.topic.replication.factor",
            Integer.toString(BROKERS)));
    fixture.customize(broker);
    return broker;
  }

  private PicsouContainer shim(
      Path archive, String subcommand, int replica, String file, String... settings) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "shim",
                subcommand,
                "--bootstrap=kafka0:9092,kafka1:9092,kafka2:9092",
                "--set=replicas=" + REPLICAS,
                "--set=unreachable.timeout.ms=120000",
                "--set=file.path=" + ContainerFixture.SHARED + file));
    Stream.of(settings).forEach(setting -> arguments.add("--set=" + setting));
    String name = subcommand + "-" + replica;
    PicsouContainer shim =
        new PicsouContainer(ContainerFixture.KAFKA_IMAGE, fixture.network(), name, archive)
            .withEnv("PICSOU_OPTS", "-Xmx256m -XX:+UseSerialGC")
            .withArguments(arguments.toArray(String[]::new));
    fixture.customize(shim);
    return shim;
  }

  private static String target(int replica) {
    return "target-" + replica + ".log";
  }

  private Path file(String name) {
    return fixture.sharedDirectory().resolve(name);
  }

  /** Sends SIGTERM. A shim then exits with 0, unless it has failed. */
  private static void assertStopsCleanly(PicsouContainer shim) {
    shim.getDockerClient()
        .stopContainerCmd(shim.getContainerId())
        .withTimeout(STOP_TIMEOUT_SECONDS)
        .exec();
    assertThat(shim.getCurrentContainerInfo().getState().getExitCodeLong())
        .as(shim::getLogs)
        .isZero();
  }

  private void awaitDelivered(long entries) {
    for (int i = 0; i < REPLICAS; i++) {
      PicsouContainer consumer = consumers.get(i);
      Path target = file(target(i));
      await(target + " has " + entries + " entries")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(500))
          .failFast(() -> assertThat(consumer.isRunning()).as(consumer::getLogs).isTrue())
          .until(
              () -> target.toFile().length() > 0 && LogFiles.verify(target).entries() >= entries);
    }
  }

  /** Appends mostly small entries, and a few large ones. */
  private void appendHalfOfTheLog(long first) {
    try (FileLogAppender log = FileLogAppender.open(file(SOURCE))) {
      byte[] large = GeneratorReader.entry(1, LARGE_BYTES).payload();
      byte[] small = GeneratorReader.entry(2, SMALL_BYTES).payload();
      for (long sequence = first; sequence < first + ENTRIES / 2; sequence++) {
        byte[] payload = sequence % LARGE_EVERY == 0 ? large : small;
        log.append(Frame.of(List.of(Entry.of(sequence, payload))));
      }
      log.force();
    }
  }
}
