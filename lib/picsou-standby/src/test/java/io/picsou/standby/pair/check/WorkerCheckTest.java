package io.picsou.standby.pair.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.picsou.common.connect.PluginVersion;
import io.picsou.common.connect.RecordSettings;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the checks make of a worker's responses, and of a topic's configuration. */
class WorkerCheckTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private volatile String kafka = "3.7.0";
  private volatile String pluginVersion = PluginVersion.current();
  private volatile String installed = "io.picsou";
  private volatile String refused = "nothing";
  private volatile String unknown = "nothing";
  private volatile boolean hasStarted;
  private HttpServer server;
  private PairSide side;
  private ConnectCluster workers;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::respond);
    server.start();
    String address = "127.0.0.1:" + server.getAddress().getPort();
    side =
        new PairSide("a", Map.of("workers", address, "etcd.endpoints", "a0:1", "topic.sent", "t"));
    workers =
        new ConnectCluster(side, new RestSecurity(null, null, null, null), ProgressOutput.silent());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    Object body =
        switch (exchange.getRequestURI().getPath()) {
          case "/" -> Map.of("version", kafka);
          case "/connectors" -> hasStarted ? Map.of("a-to-b-etcd-sink", Map.of()) : Map.of();
          case "/connectors/picsou-startup-check" -> {
            hasStarted = true;
            yield Map.of();
          }
          case "/connector-plugins" ->
              Stream.of(ConnectorType.values())
                  .filter(type -> type.className().contains(installed))
                  .map(type -> Map.of("class", type.className(), "version", pluginVersion))
                  .toList();
          case "/old/connectors" -> Map.of();
          case "/old/connector-plugins/io.picsou.connect.sink.PicsouSinkConnector/config/validate" ->
              Map.of(
                  "configs",
                  List.of(Map.of("value", Map.of("errors", List.of("Unknown setting")))));
          default -> validation(JSON.readTree(exchange.getRequestBody()));
        };
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(JSON.writeValueAsBytes(body));
    }
  }

  private Object validation(JsonNode settings) {
    List<Object> configs = new ArrayList<>();
    if (settings.has(unknown)) {
      List<String> errors = List.of("Unknown setting " + unknown + ": remove it.");
      configs.add(Map.of("value", Map.of("name", "etcd.on.compaction", "errors", errors)));
    }
    for (Map.Entry<String, JsonNode> each : settings.properties()) {
      if (each.getKey().matches(refused)) {
        List<String> errors = List.of("Invalid value " + each.getValue().asText());
        configs.add(Map.of("value", Map.of("name", each.getKey(), "errors", errors)));
      }
    }
    return Map.of("configs", configs);
  }

  private PairLink link(Map<String, String> common) {
    PairSide other = new PairSide("b", Map.of("workers", "b0", "etcd.endpoints", "b0:1,b1:1,b2:1"));
    return PairLink.withNewId(new Pair("pair", List.of(side, other), common), side, other, false);
  }

  private String findings() throws InterruptedException {
    return new WorkerCheck(side, workers).findings().toString();
  }

  @ParameterizedTest
  @CsvSource({
    "2.8.1,error",
    "3.6.2,error",
    "3.10.0,ok",
    "4.0.0,ok",
    "7.6.1-ccs,error",
    "8.0.0-ce,ok"
  })
  void needsARecentKafka(String version, String level) throws InterruptedException {
    kafka = version;
    assertThat(findings()).startsWith("[" + level + ": ");
  }

  @Test
  void namesAMissingPluginAndAnotherVersion() throws InterruptedException {
    pluginVersion = "0.1";
    assertThat(findings()).contains("warning: ", "in version 0.1");
    installed = ".source.";
    assertThat(findings()).contains("error: ", "lacks the plugin picsou-connect-sink.");
  }

  @Test
  void doesNotTrustTheEmptyListOfAWorkerThatIsStarting() throws InterruptedException {
    assertThat(workers.connectors()).containsOnlyKeys("a-to-b-etcd-sink");
  }

  @Test
  void topicsAreCompressedOnlyIfTheWorkersProveThatTheyLoadZstd() throws InterruptedException {
    assertThat(compression(Map.of())).isEqualTo("zstd");
    assertThat(compression(Map.of(PairLink.POLL_RECORDS, "5000"))).isNull();
    refused = PairLink.POLL_RECORDS;
    assertThat(compression(Map.of())).isNull();
    refused = RecordSettings.CHECK_ZSTD;
    assertThat(compression(Map.of())).isNull();
    assertThat(compression(Map.of(PairLink.COMPRESSION, "gzip"))).isEqualTo("gzip");
    refused = PairLink.COMPRESSION;
    assertThat(compression(Map.of())).isNull();
  }

  private String compression(Map<String, String> file) throws InterruptedException {
    AcceptedSettings result = AcceptedSettings.negotiate(workers, link(file), ConnectorRole.READER);
    assertThat(result.errors()).isEmpty();
    assertThat(result.settings()).doesNotContainKey(RecordSettings.CHECK_ZSTD);
    return result.settings().get(PairLink.COMPRESSION);
  }

  private String quorum(Map<String, String> file) throws InterruptedException {
    AcceptedSettings result = AcceptedSettings.negotiate(workers, link(file), ConnectorRole.SENDER);
    assertThat(result.errors()).isEmpty();
    return result.settings().get(PairLink.ACK_QUORUM);
  }

  @Test
  void oneReceiverIsAQuorumUnlessTheFileOrThePluginObjects() throws InterruptedException {
    assertThat(quorum(Map.of())).isEqualTo("one");
    assertThat(quorum(Map.of(PairLink.ACK_QUORUM, "standard"))).isEqualTo("standard");
    unknown = PairLink.ACK_QUORUM;
    assertThat(quorum(Map.of())).isNull();
  }

  @Test
  void oneOldWorkerKeepsTheStandardQuorum() throws InterruptedException {
    String address = side.workers().get(0);
    PairSide mixed = new PairSide("a", Map.of("workers", address + "," + address + "/old"));
    workers =
        new ConnectCluster(
            mixed, new RestSecurity(null, null, null, null), ProgressOutput.silent());
    assertThat(quorum(Map.of())).isNull();
  }

  @Test
  void aWorkerThatEndsAfterTheFirstContactIsLeftOut() throws InterruptedException {
    addSecondWorker();
    assertThat(workers.unreachable()).isEmpty();
    server.removeContext("/second");
    server.createContext("/second", HttpExchange::close);
    assertThat(quorum(Map.of())).isEqualTo("one");
  }

  @Test
  void aWorkerWhoseValidationIsHiddenNeitherAddsNorRemovesADefault() throws InterruptedException {
    addSecondWorker();
    assertThat(quorum(Map.of())).isNull();

    PairLink link = link(Map.of());
    ConnectorRole role = ConnectorRole.SENDER;
    Precedents precedents = new Precedents();
    precedents.expect(
        List.of(RegisteredConnector.stopped(link.name(role), Map.of(PairLink.ACK_QUORUM, "one"))));
    assertThat(AcceptedSettings.negotiate(workers, link, role, precedents).settings())
        .containsKey(PairLink.ACK_QUORUM);
  }

  /** Its gateway routes only GET requests. */
  private void addSecondWorker() {
    server.createContext(
        "/second",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 200 : 404, -1);
          }
        });
    String address = side.workers().get(0);
    workers =
        new ConnectCluster(
            new PairSide("a", Map.of("workers", address + "," + address + "/second")),
            new RestSecurity(null, null, null, null),
            ProgressOutput.silent());
  }

  @ParameterizedTest
  @CsvSource({"'', '', 2", "'', /down, 5", "/down, /down, 2"})
  void onlyWorkersThatHaveLostAnotherGetLongerForAChange(String first, String second, int minutes)
      throws InterruptedException {
    server.createContext("/down", HttpExchange::close);
    String address = side.workers().get(0);
    PairSide two = new PairSide("a", Map.of("workers", address + first + "," + address + second));
    workers =
        new ConnectCluster(two, new RestSecurity(null, null, null, null), ProgressOutput.silent());

    assertThat(workers.retryTimeout()).hasMinutes(minutes);
    workers.retryFor(Duration.ZERO, /* needed= */ false);
    assertThat(workers.retryTimeout()).hasMinutes(2);
    workers.retryFor(Duration.ofHours(1), /* needed= */ true);
    assertThat(workers.retryTimeout()).hasHours(1);
  }

  @Test
  void warnsOfForbiddenTimeouts() throws InterruptedException {
    refused = ".*request.timeout.ms";
    PairLink link = link(Map.of());
    AcceptedSettings result = AcceptedSettings.negotiate(workers, link, ConnectorRole.READER);

    assertThat(result.errors()).isEmpty();
    assertThat(result.findings(link, ConnectorRole.READER).toString()).contains("silent broker");
  }

  @Test
  void dropsOnlyTheDefaultsThatTheWorkersForbid() throws InterruptedException {
    refused = "producer.override.(linger.ms|batch.size)|exactly.once.support|etcd.password";
    PairLink link = link(Map.of("producer.override.linger.ms", "1", "etcd.password", "sesame"));

    AcceptedSettings result = AcceptedSettings.negotiate(workers, link, ConnectorRole.READER);

    assertThat(result.dropped()).containsExactly("producer.override.batch.size");
    assertThat(result.settings()).containsKey("producer.override.max.request.size");
    assertThat(result.errors()).containsOnlyKeys("etcd.password", "producer.override.linger.ms");
    assertThat(result.findings(link, ConnectorRole.READER).toString())
        .contains("producer.batch.size no larger")
        .doesNotContain("sesame");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cleanup.policy | compact,delete | ERROR",
        "max.message.bytes | 500000 | ERROR",
        "max.message.bytes | 1048588 | WARNING",
        "max.message.bytes | 4000000 | WARNING",
        "max.message.bytes | 16777216 | OK",
        "retention.ms | 3600000 | WARNING",
        "retention.ms | -1 | OK"
      })
  void checksATopicsConfiguration(String key, String value, Finding.Level level) {
    PairLink link = link(Map.of());
    TopicCheck check =
        new TopicCheck(link, ConnectorRole.READER, link.settings(ConnectorRole.READER));

    assertThat(check.checkConfig(Map.of(key, value)))
        .extracting(Finding::level)
        .containsExactly(level);
  }

  @ParameterizedTest
  @CsvSource({"3.9.1,false", "4.0.0,true", "7.9.0-ccs,false", "8.0.0-ce,true"})
  void recognizesKafka4(String version, boolean expected) throws InterruptedException {
    kafka = version;
    assertThat(new WorkerCheck(side, workers).hasKafka4()).isEqualTo(expected);
  }
}
