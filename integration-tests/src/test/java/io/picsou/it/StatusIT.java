package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.local.LocalPorts;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whether a user sees that a link keeps up: a whole one in a worker of the newest Kafka, and what
 * it shows to {@code picsou status}, to Prometheus and among the worker's own metrics.
 */
@Tag("slow")
class StatusIT {
  private static final Path WORK = TestFiles.workDirectory(StatusIT.class);
  private static final long ENTRIES = 1_000;
  private static final Duration ARRIVAL = Duration.ofSeconds(120);

  private final String jmx = "localhost:" + LocalPorts.next();
  private final String exporter = "127.0.0.1:" + LocalPorts.next();
  private final int linkPort = LocalPorts.next();

  @Test
  void tellsWhetherALinkKeepsUp() throws Exception {
    append();
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> strict = Map.of("plugin.discovery", "hybrid_fail");
    try (KafkaProcess kafka = KafkaProcess.start(WORK);
        ConnectProcess worker =
            ConnectProcess.start(WORK, "s", kafka.bootstrap(), plugins, strict, jvm());
        PrometheusProcess prometheus = new PrometheusProcess(WORK, exporter)) {
      kafka.createTopic("sent", 1);
      kafka.createTopic("received", 1);
      connectors().forEach(worker.rest()::put);

      await().atMost(ARRIVAL).untilAsserted(() -> everythingKeepsUp(worker));
      withoutJmxItCannotTellAndIsQuiet(worker);
      await().atMost(ARRIVAL).untilAsserted(() -> committedOffsetsSayAsMuch(worker));
      await().atMost(ARRIVAL).untilAsserted(() -> prometheusHasWhatTheAlertsUse(prometheus));
      theWorkerShowsTheSameFigures();

      Map<String, String> wrong = Map.of("topics", "received", "rsm.id", "other");
      worker.rest().put("stray", settings("FileSink", wrong, file("stray.log")));
      worker.rest().awaitFailure("stray");
      assertThat(status(1, worker.address()))
          .startsWith("Not everything keeps up:\n* stray has failed: Record received-0@")
          .contains("(task 0 at " + worker.address() + ")");
      aTargetThatIsDownIsNoticed(worker);
      await()
          .atMost(ARRIVAL)
          .until(
              prometheus::alerts,
              alerts -> alerts.contains("Connector stray has failed. Its status says why."));
      await().atMost(ARRIVAL).until(() -> prometheus.series("picsou_stall_seconds") == 1);
      assertThat(status(1, worker.address(), "--jmx", jmx)).contains("down has made no progress");
    }
  }

  private void everythingKeepsUp(ConnectProcess worker) {
    assertThat(status(0, worker.address(), "--jmx", jmx))
        .startsWith("Everything keeps up.")
        .containsPattern("reader +localhost:\\d+ +running +1,000 +-")
        .containsPattern("sender +localhost:\\d+ +running +1,000 +0")
        .containsPattern("receiver +localhost:\\d+ +running +1,000 +0")
        .containsPattern("writer +localhost:\\d+ +running +1,000 +0")
        .containsPattern("a, \"b\" +sender 0 +1,000 +0 +0 +0 +1 of 1")
        .containsPattern("a, \"b\" +receiver 0 +1,000 +0 +0 +- +1 of 1");
  }

  /** Comes before any question for offsets: a worker goes on logging when it has answered one. */
  private static void withoutJmxItCannotTellAndIsQuiet(ConnectProcess worker) throws IOException {
    long before = logLines();
    assertThat(status(3, worker.address())).contains("it is unknown whether everything keeps up");
    assertThat(logLines() - before).as("lines in the worker's log").isLessThan(20);
  }

  private static long logLines() throws IOException {
    try (Stream<String> lines = Files.lines(WORK.resolve("worker-s.log"))) {
      return lines.count();
    }
  }

  /** Its topic has 1,000 entries, of which it has read what fits into one poll. */
  private void aTargetThatIsDownIsNoticed(ConnectProcess worker) {
    Map<String, String> nobody = Map.of("etcd.endpoints", "localhost:" + LocalPorts.next());
    worker.rest().put("down", settings("EtcdSink", Map.of("topics", "received"), nobody));
    await()
        .atMost(ARRIVAL)
        .untilAsserted(
            () ->
                assertThat(status(1, worker.address(), "--jmx", jmx, "--max-lag-seconds=5"))
                    .containsPattern("down is 1,000 entries or \\S+ s behind")
                    .containsPattern("down got no answer for \\S+ s")
                    .containsPattern("down +localhost:\\d+ +running +0 +1,000"));
  }

  private static void committedOffsetsSayAsMuch(ConnectProcess worker) throws IOException {
    String json = status(3, worker.address(), "--committed", "--json");
    JsonNode status = new ObjectMapper().readTree(json);
    assertThat(status.path("keepsUp").isNull()).isTrue();
    assertThat(status.path("connectors"))
        .filteredOn(connector -> connector.path("name").asText().equals("receiver"))
        .singleElement()
        .satisfies(
            receiver -> {
              assertThat(receiver.path("entry").asLong()).isEqualTo(ENTRIES);
              assertThat(receiver.path("behind").asLong(-1)).isZero();
            });
  }

  private static void prometheusHasWhatTheAlertsUse(PrometheusProcess prometheus)
      throws IOException {
    String alerts = Files.readString(TestFiles.examples().resolve("prometheus/alerts.yml"));
    List<String> figures =
        Pattern.compile("\\b(?:kafka|picsou)_(?!mirror|stall)\\w+")
            .matcher(alerts)
            .results()
            .map(each -> each.group())
            .toList();
    assertThat(figures)
        .hasSizeGreaterThan(4)
        .allSatisfy(figure -> assertThat(prometheus.series(figure)).as(figure).isPositive());
    assertThat(prometheus.series("picsou_sink_last_entry{connector=\"writer\"} == 1000")).isOne();
    assertThat(prometheus.alerts()).isEmpty();
  }

  @SuppressWarnings("BanJNDI") // The worker is the test's own.
  private void theWorkerShowsTheSameFigures() throws Exception {
    JMXServiceURL url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://" + jmx + "/jmxrmi");
    try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
      ObjectName writer =
          new ObjectName("kafka.connect:type=plugins,connector=writer,task=0,partition=0");
      assertThat(connector.getMBeanServerConnection().getAttribute(writer, "LastEntry"))
          .isEqualTo(ENTRIES);
    }
  }

  /** What the command prints. */
  static String status(int exitCode, String... arguments) {
    StringWriter out = new StringWriter();
    String[] all = new String[arguments.length + 1];
    all[0] = "status";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    int code = Picsou.commandLine().setOut(new PrintWriter(out)).execute(all);
    assertThat(code).as(out.toString()).isEqualTo(exitCode);
    return out.toString();
  }

  private JavaProcess.Jvm jvm() {
    int port = Integer.parseInt(jmx.substring(jmx.indexOf(':') + 1));
    Path rules = TestFiles.examples().resolve("prometheus/jmx-exporter.yml");
    return new JavaProcess.Jvm(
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
    return settings;
  }
}
