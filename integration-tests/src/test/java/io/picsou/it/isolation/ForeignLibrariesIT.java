package io.picsou.it.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.TestCertificate;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.Converters;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.ConnectRest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the connectors of both quick starts, with TLS and zstd, on a worker that has other versions
 * of the plugins' libraries on its class path and in another plugin. A user's class in the source
 * plugin uses plain gRPC meanwhile. {@code -Dpicsou.it.foreign-libs=DIRECTORY} tries other jars.
 */
@Tag("slow")
class ForeignLibrariesIT {
  private static final Path WORK = TestFiles.workDirectory(ForeignLibrariesIT.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Far above the size from which a link compresses. */
  private static final String TEXT = "hello ".repeat(10_000);

  private final List<String> connectors = new ArrayList<>();
  private Path work;
  private TestCertificate pem;
  private ConnectRest rest;

  @ParameterizedTest
  @CsvSource({"oldest, hybrid_warn", "newest, service_load"})
  void bothQuickStartsAndAUsersClassRun(String release, String discovery) throws Exception {
    work = Files.createDirectory(WORK.resolve(release));
    pem = Installation.certificate(work);
    try (KafkaProcess kafka = KafkaProcess.start(work.resolve("broker"));
        EtcdCluster a = EtcdCluster.start(work.resolve("a"), 3, pem.settings(), pem.flags());
        EtcdCluster b = EtcdCluster.start(work.resolve("b"), 3, pem.settings(), pem.flags());
        EtcdClient primary = a.client(0);
        EtcdClient standby = b.client(0);
        ConnectProcess worker = startWorker(release, discovery, kafka)) {
      rest = worker.rest();
      for (int replica = 0; replica < 3; replica++) {
        Files.writeString(work.resolve("a-" + replica + ".txt"), TEXT + "\n");
      }
      primary.put("/config/greeting", TEXT);

      registerQuickStart("file", a, b);
      registerQuickStart("etcd", a, b);
      Path usersCopy = registerUsersLog(kafka);

      for (int replica = 0; replica < 3; replica++) {
        Path copy = work.resolve("b-" + replica + ".txt");
        eventually(() -> assertThat(copy).hasContent(TEXT));
      }
      eventually(
          () -> assertThat(standby.content("/config/")).containsEntry("/config/greeting", TEXT));
      eventually(() -> assertThat(usersCopy).hasContent(PlainGrpcCall.ANSWER));
    }
  }

  private ConnectProcess startWorker(String release, String discovery, KafkaProcess kafka)
      throws IOException {
    Path plugins = work.resolve("plugins");
    Installation.plugin(TestFiles.sourceArchive(), plugins);
    Installation.plugin(TestFiles.sinkArchive(), plugins);
    Installation.merge(plugins.resolve("other"), TestFiles.foreignLibs());
    Path kafkaLibs = release.equals("oldest") ? TestFiles.kafkaLibs() : TestFiles.newestKafkaLibs();
    Path libs = Installation.merge(work.resolve("libs"), kafkaLibs, TestFiles.foreignLibs());
    return ConnectProcess.start(
        work,
        release,
        kafka.bootstrap(),
        plugins,
        Map.of("plugin.discovery", discovery),
        new KafkaJvm(libs, List.of()));
  }

  /** Registers the example's connectors with other addresses and paths, and with TLS. */
  private void registerQuickStart(String example, EtcdCluster a, EtcdCluster b) throws IOException {
    int port = LocalPorts.range(10);
    List<Path> files;
    try (Stream<Path> all = Files.list(TestFiles.examples().resolve("quick-start/" + example))) {
      files = all.sorted().toList();
    }
    for (Path file : files) {
      JsonNode connector =
          JSON.readTree(
              Files.readString(file)
                  .replaceAll("71.0-71.9", port + "-" + (port + 9))
                  .replace("/tmp/picsou", work.toString())
                  .replace("a0:2379,a1:2379,a2:2379", a.endpoints())
                  .replace("b0:2379,b1:2379,b2:2379", b.endpoints()));
      Map<String, String> settings =
          JSON.convertValue(connector.get("config"), new TypeReference<>() {});
      if (settings.containsKey("etcd.endpoints")) {
        settings.putAll(pem.settings());
      }
      if (settings.containsKey("picsou.link.id")) {
        settings.put("picsou.compression", "zstd");
        settings.put("picsou.tls.ca", pem.certificate().toString());
        settings.put("picsou.tls.cert", pem.certificate().toString());
        settings.put("picsou.tls.key", pem.key().toString());
      }
      register(connector.get("name").asText(), settings);
    }
  }

  /** Returns the file to which the user's log is copied. */
  private Path registerUsersLog(KafkaProcess kafka) {
    Path copy = work.resolve("user.txt");
    kafka.createTopic("user", 1);
    register(
        "user-reader",
        Map.of(
            "connector.class", "io.picsou.connect.source.RsmSourceConnector",
            "reader.class", PlainGrpcLog.class.getName(),
            "rsm.id", "user",
            "topic", "user"));
    register(
        "user-writer",
        Map.of(
            "connector.class", "io.picsou.connect.sink.FileSinkConnector",
            "file.path", copy.toString(),
            "file.format", "lines",
            "topics", "user"));
    return copy;
  }

  private void register(String name, Map<String, String> settings) {
    rest.put(name, Converters.named(settings));
    connectors.add(name);
  }

  private void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .failFast(() -> assertThat(connectors).flatMap(rest::failures).isEmpty())
        .untilAsserted(assertion);
  }
}
