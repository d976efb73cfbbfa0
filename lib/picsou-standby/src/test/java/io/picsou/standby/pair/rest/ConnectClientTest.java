package io.picsou.standby.pair.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One server plays several workers and gateways, each under a base path. */
class ConnectClientTest {
  private static final Request CREATE =
      new Request("POST", "/connectors", JsonNodeFactory.instance.objectNode().put("k", 1));

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    String base = exchange.getRequestURI().getPath().split("/", -1)[1];
    requests.add(base);
    String elsewhere = "http://localhost:" + server.getAddress().getPort() + "/worker/connectors";
    switch (base) {
      case "down" -> send(exchange, 503, "no healthy upstream");
      case "limited" -> {
        exchange.getResponseHeaders().set("Retry-After", "3600");
        send(exchange, 429, "slow down");
      }
      case "closing" -> {
        if (requests.size() % 4 == 2) {
          send(exchange, 200, "{}");
        } else {
          exchange.close();
        }
      }
      case "closed" -> exchange.close();
      case "400", "403", "405", "413", "501" -> send(exchange, Integer.parseInt(base), "<html>");
      case "408", "429", "500", "502", "503", "504" ->
          send(exchange, requests.size() == 1 ? Integer.parseInt(base) : 200, "gateway");
      case "busy" -> send(exchange, 500, "{\"error_code\": 500, \"message\": \"timed\\nout\"}");
      case "starting" -> sendAsStarting(exchange);
      case "unknown" -> send(exchange, 404, "<h1>Not Found</h1>");
      case "blocking" -> send(exchange, exchange.getRequestMethod().equals("GET") ? 200 : 404, "");
      case "started", "balancer" -> {
        if (base.equals("started") ? requests.size() == 1 : requests.size() % 2 == 1) {
          sendAsStarting(exchange);
        } else {
          send(exchange, 200, "{}");
        }
      }
      case "unlucky" -> {
        if (requests.size() < 12 && !exchange.getRequestMethod().equals("GET")) {
          sendAsStarting(exchange);
        } else {
          send(exchange, 200, "{}");
        }
      }
      case "moved" -> redirect(exchange, "/worker/connectors");
      case "elsewhere" -> redirect(exchange, elsewhere);
      case "loop" -> redirect(exchange, "/loop/connectors");
      default ->
          send(
              exchange,
              200,
              String.join(
                  " ",
                  exchange.getRequestMethod(),
                  new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                  exchange.getRequestHeaders().getFirst("Authorization")));
    }
  }

  private static void sendAsStarting(HttpExchange exchange) throws IOException {
    send(exchange, 404, "{\"message\": \"Not Found\", \"url\": \"/\", \"status\": \"404\"}");
  }

  private static void redirect(HttpExchange exchange, String location) throws IOException {
    exchange.getResponseHeaders().set("Location", location);
    send(exchange, 302, "moved");
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private ConnectClient client(String... bases) {
    String origin = "http://me:p%40ss@127.0.0.1:" + server.getAddress().getPort() + "/";
    return new ConnectClient(
        Stream.of(bases).map(base -> WorkerAddress.parse(origin + base)).toList(),
        new RestSecurity(null, null, null, null),
        Duration.ofSeconds(30));
  }

  @Test
  void movesOnAfterServerErrorsAndStaysWithTheWorkerThatResponds() throws Exception {
    ConnectClient client = client("down", "busy", "worker");

    assertThat(client.send(CREATE).isSuccess()).isTrue();
    assertThat(client.send(CREATE).isSuccess()).isTrue();
    assertThat(requests).containsExactly("down", "busy", "worker", "worker");
  }

  @Test
  void givesUpOnAGatewayWithoutWorkersAtTheLimit() {
    assertThatThrownBy(() -> client("down").retry(CREATE, Duration.ZERO, r -> true, r -> {}))
        .isInstanceOf(UnreachableException.class)
        .hasMessageEndingWith("HTTP status 503");
  }

  @ParameterizedTest
  @ValueSource(strings = {"408", "429", "500", "502", "503", "504"})
  void repeatsARequestThatALoadBalancerHasFailed(String status) throws Exception {
    assertThat(client(status).retry(CREATE, Duration.ofDays(1), r -> false, r -> {}).isSuccess())
        .isTrue();
    assertThat(requests).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"starting", "unknown"})
  void movesOnFromAnAddressThatRoutesNothing(String base) throws Exception {
    assertThat(client(base, "worker").send(CREATE).isSuccess()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"starting, true, it is starting", "unknown, false, Check the path in the address"})
  void onlyAStartingWorkerIsWorthWaitingFor(String base, boolean isTemporary, String reason) {
    assertThatExceptionOfType(UnreachableException.class)
        .isThrownBy(() -> client(base).send(CREATE))
        .withMessageContaining(reason)
        .matches(failure -> failure.isTemporary() == isTemporary);
  }

  @ParameterizedTest
  @ValueSource(strings = {"started", "balancer", "unlucky"})
  void repeatsARequestThatAStartingWorkerHasMissed(String base) throws Exception {
    assertThat(client(base).send(CREATE).isSuccess()).isTrue();
  }

  @Test
  void returnsThe404OfAGatewayThatRoutesOtherRequests() throws Exception {
    assertThat(client("blocking").send(CREATE).error()).contains("Check the path in the address");
  }

  @Test
  void returnsConnectsOwnError() throws Exception {
    assertThat(client("busy", "down").send(CREATE).error()).isEqualTo("timed out");
  }

  @Test
  void aRedirectKeepsMethodBodyAndLogin() throws Exception {
    assertThat(client("moved").send(CREATE).body()).isEqualTo("POST {\"k\":1} Basic bWU6cEBzcw==");
  }

  @ParameterizedTest
  @CsvSource({"elsewhere,redirected to http://localhost:", "loop,too many redirects"})
  void refusesOtherRedirects(String base, String reason) {
    assertThatThrownBy(() -> client(base).send(CREATE))
        .hasMessageContaining(reason)
        .hasMessageNotContaining("p%40ss");
    assertThat(requests).doesNotContain("worker");
  }

  @ParameterizedTest
  @CsvSource({
    "w,http://w:8083",
    "[::1]:1,http://[::1]:1",
    "https://me:sesame@w/a%20b/,https://w/a%20b",
    "me:sesame@w/connect,http://w:8083/connect"
  })
  void parsesAddresses(String text, String base) {
    assertThat(WorkerAddress.parse(text)).hasToString(base);
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://me:sesame @w", "me:sesame@x@w", "me:1/sesame@w", "me:1?sesame@w"})
  void anErrorHasNoPassword(String text) {
    assertThatThrownBy(() -> WorkerAddress.parse(text)).hasMessageNotContaining("sesame");
  }

  @ParameterizedTest
  @ValueSource(strings = {"400", "403", "405", "413"})
  void aPermanentStatusIsNotRepeatedAndNamesTheProxy(String status) throws Exception {
    RestResponse response = client(status).retry(CREATE, Duration.ofDays(1), r -> false, r -> {});
    assertThat(response.error()).contains("proxy", status);
    assertThat(requests).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"501, 1", "limited, 1", "closed, 2"})
  void doesNotWaitForAProxyThatCannotPassTheRequestInTime(String base, int attempts) {
    assertThatThrownBy(() -> client(base).retry(CREATE, Duration.ofMinutes(1), r -> false, r -> {}))
        .isInstanceOf(UnreachableException.class)
        .hasMessageContaining("proxy");
    assertThat(requests).hasSize(attempts);
  }

  @Test
  void repeatsARequestWhoseConnectionWasClosed() throws Exception {
    ConnectClient client = client("closing");
    assertThat(client.send(CREATE).isSuccess()).isTrue();
    assertThat(client.retry(CREATE, Duration.ofDays(1), r -> false, r -> {}).isSuccess()).isTrue();
    assertThat(requests).hasSize(6);
  }
}
