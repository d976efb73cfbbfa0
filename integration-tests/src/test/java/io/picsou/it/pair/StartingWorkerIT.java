package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RestResponse;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.UnreachableException;
import io.picsou.standby.pair.rest.WorkerAddress;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds a real worker in each phase of its startup, and checks the responses that the commands of a
 * pair rely on. The fake workers of other tests imitate them.
 */
@Tag("slow")
class StartingWorkerIT {
  private static final Path WORK = TestFiles.workDirectory(StartingWorkerIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Request LIST = Request.get("/connectors?expand=info");
  private static final Request RESUME = new Request("PUT", "/connectors/any/resume", null);

  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void respondsWith404AndThenWithAnEmptyList(String version) throws Exception {
    Path work = WORK.resolve(version);
    Path libs = version.equals("oldest") ? TestFiles.kafkaLibs() : TestFiles.newestKafkaLibs();
    Path gate = work.resolve("open");
    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectWorkers worker =
            new ConnectWorkers(
                work,
                List.of(new Host("worker", "localhost", List.of())),
                new KafkaJvm(libs, List.of()).withHeap("384m"),
                settings(kafka, work, gate))) {
      worker.start();
      ConnectClient client = client(worker, TIMEOUT);
      await().atMost(TIMEOUT).untilAsserted(() -> assertIsStarting(client, LIST));
      assertIsStarting(client, RESUME);
      assertIsStarting(client, new Request("DELETE", "/connectors/any", null));
      assertIsStarting(
          client, new Request("POST", "/connectors", JsonNodeFactory.instance.objectNode()));

      Files.createFile(gate);
      assertThat(client.retry(LIST, TIMEOUT, response -> false, reason -> {}))
          .isEqualTo(new RestResponse(200, "{}"));
      assertThat(client.send(RESUME).error()).isEqualTo("Unknown connector any");
      ConnectClient impatient = client(worker, Duration.ofSeconds(2));
      assertThatExceptionOfType(UnreachableException.class)
          .isThrownBy(() -> impatient.send(Request.get("/connectors/any")))
          .withMessageContaining("no response");
    }
  }

  private static void assertIsStarting(ConnectClient client, Request request) {
    assertThatExceptionOfType(UnreachableException.class)
        .isThrownBy(() -> client.send(request))
        .withMessageContaining("starting")
        .matches(UnreachableException::isTemporary);
  }

  private static ConnectClient client(ConnectWorkers worker, Duration timeout) {
    return new ConnectClient(
        List.of(WorkerAddress.parse(worker.urls().get(0))),
        new RestSecurity(null, null, null, null),
        timeout);
  }

  /** The worker never reads its config topic, because it waits for enough brokers to create it. */
  private static Properties settings(KafkaProcess kafka, Path work, Path gate) throws IOException {
    Properties settings = TestFiles.exampleWorker("a");
    settings.put("bootstrap.servers", kafka.bootstrap());
    settings.put("rest.advertised.host.name", "localhost");
    settings.put("config.storage.replication.factor", "3");
    settings.put("default.api.timeout.ms", "600000");
    settings.put("plugin.path", installGate(work.resolve("plugins")).toString());
    settings.put("rest.extension.classes", StartupGate.class.getName());
    settings.put(StartupGate.FILE, gate.toString());
    return settings;
  }

  private static Path installGate(Path plugins) throws IOException {
    String name = StartupGate.class.getName();
    Path type = plugins.resolve("gate").resolve(name.replace('.', '/') + ".class");
    Files.createDirectories(type.getParent());
    try (InputStream code = StartupGate.class.getResourceAsStream("StartupGate.class")) {
      Files.copy(code, type);
    }
    Path services = Files.createDirectories(plugins.resolve("gate/META-INF/services"));
    Files.writeString(services.resolve(ConnectRestExtension.class.getName()), name);
    return plugins;
  }
}
