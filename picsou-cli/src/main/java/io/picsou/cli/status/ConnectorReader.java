package io.picsou.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.status.ConnectorStatus.Flow;
import io.picsou.cli.status.ConnectorStatus.Task;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Asks one Connect worker about the connectors of its group. Every call has a deadline. */
final class WorkerRest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http;
  private final Duration timeout;
  private final String login;
  private final URI base;

  /**
   * @param login the value of the header Authorization; null for none
   */
  WorkerRest(HttpClient http, Duration timeout, String login, URI base) {
    this.http = http;
    this.timeout = timeout;
    this.login = login;
    this.base = base;
  }

  /**
   * All Picsou connectors of the worker's group.
   *
   * @param committed whether to ask for committed offsets, too
   */
  List<ConnectorStatus> connectors(boolean committed) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<String>> about = ask("/");
    HttpResponse<String> all = received(ask("/connectors?expand=status&expand=info"));
    if (all.statusCode() != 200) {
      throw new IOException("HTTP status " + all.statusCode());
    }
    String kafka = json(received(about)).path("kafka_cluster_id").asText();
    Map<JsonNode, CompletableFuture<HttpResponse<String>>> offsets = new LinkedHashMap<>();
    for (JsonNode each : JSON.readTree(all.body())) {
      if (kind(each) != null) {
        offsets.put(each, committed ? ask(offsetsOf(each)) : null);
      }
    }
    List<ConnectorStatus> connectors = new ArrayList<>();
    for (Map.Entry<JsonNode, CompletableFuture<HttpResponse<String>>> each : offsets.entrySet()) {
      connectors.add(connector(each.getKey(), kafka, committed(each.getValue())));
    }
    return connectors;
  }

  private static String offsetsOf(JsonNode connector) {
    String name = URLEncoder.encode(connector.path("status").path("name").asText(), UTF_8);
    return "/connectors/" + name.replace("+", "%20") + "/offsets";
  }

  /** They are not there while the group is busy with a change. */
  private static CommittedOffsets committed(CompletableFuture<HttpResponse<String>> answer)
      throws IOException, InterruptedException {
    return answer == null
        ? CommittedOffsets.UNKNOWN
        : new CommittedOffsets(json(received(answer)).path("offsets"));
  }

  /** Nothing if the worker answers with an error. */
  private static JsonNode json(HttpResponse<String> answer) throws IOException {
    return answer.statusCode() == 200 ? JSON.readTree(answer.body()) : JSON.missingNode();
  }

  /** Null if it is not ours. */
  private static String kind(JsonNode connector) {
    return Kinds.of(connector.path("info").path("config").path("connector.class").asText());
  }

  private static ConnectorStatus connector(
      JsonNode connector, String kafka, CommittedOffsets committed) {
    JsonNode config = connector.path("info").path("config");
    JsonNode status = connector.path("status");
    String kind = kind(connector);
    boolean receives = kind.equals(ConnectorStatus.RECEIVER);
    JsonNode replica = config.path("picsou.replica.id");
    return new ConnectorStatus(
        status.path("name").asText(),
        kind,
        status.path("connector").path("worker_id").asText(),
        status.path("connector").path("state").asText(),
        tasks(status),
        new Flow(
            text(config.path(receives ? "picsou.sending.cluster" : "rsm.id")),
            text(config.path("picsou.link.id")),
            replica.isMissingNode() ? null : (Integer) replica.asInt(),
            kafka,
            text(config.path(kind.endsWith("Sink") ? "topics" : "topic"))),
        committed);
  }

  private static List<Task> tasks(JsonNode status) {
    List<Task> tasks = new ArrayList<>();
    for (JsonNode task : status.path("tasks")) {
      tasks.add(
          new Task(
              task.path("id").asInt(),
              task.path("worker_id").asText(),
              task.path("state").asText(),
              task.has("trace") ? Trace.summary(task.path("trace").asText()) : null));
    }
    return tasks;
  }

  private static String text(JsonNode node) {
    return node.isTextual() ? node.asText() : null;
  }

  private CompletableFuture<HttpResponse<String>> ask(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path)).timeout(timeout);
    if (login != null) {
      request.header("Authorization", login);
    }
    return http.sendAsync(request.build(), BodyHandlers.ofString());
  }

  private static HttpResponse<String> received(CompletableFuture<HttpResponse<String>> answer)
      throws IOException, InterruptedException {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw new IOException(RestErrors.text(e.getCause()));
    }
  }
}
