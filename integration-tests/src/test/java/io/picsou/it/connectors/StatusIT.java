package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.local.LocalPorts;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.Converters;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a complete link in a worker of the newest Kafka, and checks what {@code picsou status},
 * Prometheus and the worker's plugin metrics report about it.
 */
@Tag("slow")
class StatusIT {
  private static final Path WORK = TestFiles.workDirectory(StatusIT.class);
  private static final long ENTRIES = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  private final String jmx = "localhost:" + LocalPorts.next();
  private final String exporter = "127.0.0.1:" + LocalPorts.next();
  private final int linkPort = LocalPorts.next();

  @Test
  void reportsWhetherALinkKeepsUp() throws Exception {
    append();
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> strict = Map.of("plugin.discovery", "hybrid_fail");
    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker =
            ConnectProcess.start(WORK, "s", kafka.bootstrap(), plugins, strict, jvm());
        PrometheusProcess prometheus = new PrometheusProcess(WORK, exporter)) {
      kafka.createTopic("sent", 1);
      kafka.createTopic("received", 1);
      connectors().forEach(worker.rest()::put);

      await().atMost(TIMEOUT).untilAsserted(() -> assertEverythingKeepsUp(worker));
      await().atMost(TIMEOUT).untilAsserted(() -> assertPrometheusHasTheAlertMetrics(prometheus));
      assertUnknownWithoutJmxAndLittleIsLogged(worker);
      await().atMost(TIMEOUT).untilAsserted(() -> assertCommittedOffsetsAgree(worker));
      assertPluginMetricsAgree();

      Map<String, String> wrong = Map.of("topics", "received", "rsm.id", "other");
      worker.rest().put("stray", settings("FileSink", wrong, file("stray.log")));
      worker.rest().awaitFailure("stray");
      assertThat(status(1, worker.address()))
          .startsWith("Not everything keeps up:\n* stray has failed: Record received-0@")
          .contains("(task 0 at " + worker.address() + ")");
      assertUnreachableTargetIsReported(worker);
      await()
          .atMost(TIMEOUT)
          .until(
              prometheus::alerts,
              alerts -> alerts.contains("Connector stray has failed. Its status says why."));
      await().atMost(TIMEOUT).until(() -> prometheus.series("picsou_stall_seconds") == 1);
      assertThat(status(1, worker.address(), "--jmx", jmx)).contains("down has made no progress");
    }
  }

  private void assertEverythingKeepsUp(ConnectProcess worker) throws Exception {
    String output = status(0, worker.address(), "--jmx", jmx);
    assertThat(output)
        .startsWith("Everything keeps up.")
        .containsPattern("reader +localhost:\\d+ +running +1,000 +-")
        .containsPattern("sender +localhost:\\d+ +running +1,000 +0")
        .containsPattern("receiver +localhost:\\d+ +running +1,000 +0")
        .containsPattern("writer +localhost:\\d+ +running +1,000 +0")
        .containsPattern("a, \"b\" +receiver 0 +1,000 +0 +0 +- +[0-9.]+x +1 of 1")
        .as("both plugins load their own zstd in the worker")
        .doesNotContain(" 1.0x ");
    // A sender resends entries if the receiver takes long to start.
    long resent = metric("io.picsou:type=sender,*", "EntriesResent");
    assertThat(output)
        .containsPattern(
            String.format(
                Locale.ROOT, "a, \"b\" +sender 0 +1,000 +0 +0 +%,d +[0-9.]+x +1 of 1", resent));
  }

  /**
   * Must run before any request for offsets, because a worker keeps logging after it has answered
   * one.
   */
  private static void assertUnknownWithoutJmxAndLittleIsLogged(ConnectProcess worker)
      throws IOException {
    long before = logLines();
    assertThat(status(3, worker.address())).contains("it is unknown whether everything keeps up");
    assertThat(logLines() - before).as("lines in the worker's log").isLessThan(20);
  }

  private static long logLines() throws IOException {
    try (Stream<String> lines = Files.lines(WORK.resolve("worker-s.log"))) {
      return lines.count();
    }
  }

  /** The sink's topic has 1,000 entries, but the sink has read only one poll's worth of them. */
  private void assertUnreachableTargetIsReported(ConnectProcess worker) {
    Map<String, String> unreachable = Map.of("etcd.endpoints", "localhost:" + LocalPorts.next());
    worker.rest().put("down", settings("EtcdSink", Map.of("topics", "received"), unreachable));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(status(1, worker.address(), "--jmx", jmx, "--max-lag-seconds=5"))
                .containsPattern("down is 1,000 entries or \\S+ s behind")
                .containsPattern("down got no answer for \\S+ s")
                .containsPattern("down +localhost:\\d+ +running +0 +1,000"));
  }

  private static void assertCommittedOffsetsAgree(ConnectProcess worker) throws IOException {
    String json = status(3, worker.address(), "--committed", "--json");
    JsonNode status = new ObjectMapper().readTree(json);
    assertThat(status.path("keepsUp").isNull()).isTrue();
    assertThat(status.path("connectors"))
        .filteredOn(connector -> connector.path("name").asText().equals("receiver"))
        .singleElement()
        .satisfies(receiver -> {
          assertThat(receiver.path("entry").asLong()).isEqualTo(ENTRIES);
          assertThat(receiver.path("behind").asLong(-1)).isZero();
        });
  }

  private static void assertPrometheusHasTheAlertMetrics(PrometheusProcess prometheus)
      throws IOException {
    String alerts = Files.readString(TestFiles.examples().resolve("prometheus/alerts.yml"));
    List<String> metrics =
        Pattern.compile(
                "\\b(?:kafka|picsou)_(?!mirror|stall|sink_copy|connect_worker_|connect_connect_)\\w+")
            .matcher(alerts)
            .results()
            .map(each -> each.group())
            .toList();
    assertThat(metrics)
        .hasSizeGreaterThan(4)
        .allSatisfy(metric -> assertThat(prometheus.series(metric)).as(metric).isPositive());
    assertThat(prometheus.series("picsou_sink_last_entry{connector=\"writer\"} == 1000")).isOne();
    assertThat(prometheus.series("kafka_connect_source_task_metrics_source_record_poll_rate"))
        .as("one of Connect's own metrics")
        .isPositive();
    assertThat(prometheus.alerts()).isEmpty();
  }

  private void assertPluginMetricsAgree() throws Exception {
    String writer = "kafka.connect:type=plugins,connector=writer,task=0,partition=0";
    assertThat(metric(writer, "LastEntry")).isEqualTo(ENTRIES);
  }

  /** Reads an attribute of the only MBean of the worker that matches a name. */
  @SuppressWarnings("BanJNDI") // The worker is the test's own.
  private long metric(String name, String attribute) throws Exception {
    JMXServiceURL url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://" + jmx + "/jmxrmi");
    try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
      MBeanServerConnection server = connector.getMBeanServerConnection();
      Set<ObjectName> matches = server.queryNames(new ObjectName(name), null);
      assertThat(matches).as(name).hasSize(1);
      return (Long) server.getAttribute(matches.iterator().next(), attribute);
    }
  }

  private KafkaJvm jvm() {
    int port = Integer.parseInt(jmx.substring(jmx.indexOf(':') + 1));
    Path rules = TestFiles.examples().resolve("prometheus/jmx-exporter.yml");
    return new KafkaJvm(
            TestFiles.newestKafkaLibs(),
            List.of("-javaagent:%s=%s:%s".formatted(TestFiles.jmxExporter(), exporter, rules)))
        .withJmx(port);
  }

  private static void append() {
    try (FileLogAppender log = FileLogAppender.open(WORK.resolve("a.log"))) {
      log.append(
          Frame.of(
              LongStream.rangeClosed(1, ENTRIES)
                  .mapToObj(i -> Entry.of(i, new byte[100]))
                  .toList()));
    }
  }

  private Map<String, Map<String, String>> connectors() {
    Map<String, String> link =
        Map.of(
            "picsou.link.id", "a, \"b\"",
            "picsou.replica.id", "0",
            "picsou.sending.cluster", "a",
            "picsou.sending.replicas", "0",
            "picsou.receiving.cluster", "b",
            "picsou.receiving.replicas", "0@localhost:" + linkPort);
    return Map.of(
        "reader",
        settings("FileSource", Map.of("topic", "sent", "rsm.id", "a"), file("a.log")),
        "sender",
        settings("PicsouSink", Map.of("topics", "sent"), link),
        "receiver",
        settings("PicsouSource", Map.of("topic", "received"), link),
        "writer",
        settings("FileSink", Map.of("topics", "received"), file("b.log")));
  }

  private static Map<String, String> file(String name) {
    return Map.of("file.path", WORK.resolve(name).toString());
  }

  private static Map<String, String> settings(
      String kind, Map<String, String> topic, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(topic);
    settings.putAll(more);
    settings.put("connector.class", kind);
    return Converters.named(settings);
  }
}
