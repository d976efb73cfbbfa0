package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.picsou.common.local.LocalPorts;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.rest.RestSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While a worker is unreachable, {@link ConnectCluster} sends no change to a silent leader. */
class LeaderCheckTest {
  private static final int NO_RESPONSE = 0;

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile int statusOfCheck = NO_RESPONSE;
  private HttpServer server;

  interface Change {
    void sendTo(ConnectCluster workers) throws InterruptedException;
  }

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
    try (exchange) {
      String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
      boolean isCheck = request.startsWith("DELETE /connectors/sink-leader-check-");
      if (!request.startsWith("GET")) {
        requests.add(isCheck ? "check" : request);
      }
      int status = isCheck ? statusOfCheck : 200;
      if (status != NO_RESPONSE) {
        exchange.sendResponseHeaders(status, -1);
      }
    }
  }

  private ConnectCluster workers(String others) {
    String addresses = "127.0.0.1:" + server.getAddress().getPort() + others;
    return new ConnectCluster(
        new PairSide("a", Map.of("workers", addresses, "etcd.endpoints", "a0:1")),
        new RestSecurity(null, null, null, null),
        ProgressOutput.silent());
  }

  private ConnectCluster withLostWorker() {
    return workers(",127.0.0.1:" + LocalPorts.next());
  }

  static List<Named<Change>> forwardedChanges() {
    return List.of(
        named("create", workers -> workers.create("sink", Map.of())),
        named("change", workers -> workers.change("sink", Map.of())),
        named("stop", workers -> workers.stop("sink")),
        named("reset offsets", workers -> workers.resetOffsets("sink")),
        named("alter offsets", workers -> workers.alterOffsets("sink", List.of())),
        named("remove", workers -> workers.remove("sink")));
  }

  @ParameterizedTest
  @MethodSource("forwardedChanges")
  void aChangeIsNotSentUnlessTheLeaderAnswers(Change change) {
    assertThatThrownBy(() -> change.sendTo(withLostWorker())).isInstanceOf(RsmException.class);

    assertThat(requests).containsOnly("check");
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 401, 403, 405})
  void aChangeFollowsTheAnswerOfTheLeaderOrTheRefusalOfAGateway(int status)
      throws InterruptedException {
    statusOfCheck = status;

    withLostWorker().stop("sink");

    assertThat(requests.stream().distinct()).containsExactly("check", "PUT /connectors/sink/stop");
  }

  @Test
  void aResumeNeedsNoLeader() throws InterruptedException {
    withLostWorker().resume("sink");

    assertThat(requests).containsExactly("PUT /connectors/sink/resume");
  }

  @Test
  void aClusterWithAllItsWorkersIsNotChecked() throws InterruptedException {
    workers("").stop("sink");

    assertThat(requests).containsExactly("PUT /connectors/sink/stop");
  }
}
