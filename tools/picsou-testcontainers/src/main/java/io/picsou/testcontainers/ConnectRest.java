package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/** A client for the REST API of one Connect worker. Every call has a deadline. Thread-safe. */
public final class ConnectRest {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

  /** Longer than the worker's own timeout of 90 s, after which it answers with a reason. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(100);

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(180);
  private static final Duration STATE_TIMEOUT = Duration.ofSeconds(180);
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  /** It is shared, because each instance has a thread that Java 17 cannot stop. */
  private static final HttpClient HTTP =
      HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).build();

  private final ObjectMapper json = new ObjectMapper();
  private final String base;

  /**
   * Creates a client.
   *
   * @param base the worker's URL, such as {@code http://localhost:8083}
   */
  public ConnectRest(String base) {
    this.base = base;
  }

  /**
   * Returns true if the worker has joined its group, and so can answer requests about connectors.
   */
  public boolean isReady() {
    try {
      return get("/connectors").statusCode() == 200;
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  /** Returns the class names of the connectors that the worker found on its plugin path. */
  public List<String> plugins() {
    JsonNode plugins = parse(successful(get("/connector-plugins")));
    return StreamSupport.stream(plugins.spliterator(), false)
        .map(plugin -> plugin.path("class").asText())
        .toList();
  }

  /** Creates a connector, or replaces its configuration if it exists. */
  public void put(String name, Map<String, String> config) {
    successful(tryPut(name, config));
  }

  /**
   * Creates a connector, and returns its name.
   *
   * @param definition JSON with the fields {@code name} and {@code config}
   */
  public String create(String definition) {
    HttpRequest.Builder request =
        request("/connectors")
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(definition));
    return parse(successful(change(request))).path("name").asText();
  }

  /** Submits a configuration that the worker must reject, and returns the worker's reason. */
  public String refusal(String name, Map<String, String> config) {
    HttpResponse<String> response = tryPut(name, config);
    if (response.statusCode() != BAD_REQUEST) {
      throw new IllegalStateException(name + " was not refused: " + response.body());
    }
    return parse(response).path("message").asText();
  }

  private HttpResponse<String> tryPut(String name, Map<String, String> config) {
    HttpRequest.Builder request =
        request("/connectors/" + name + "/config")
            .header("Content-Type", "application/json")
            .PUT(body(config));
    return change(request);
  }

  /** A worker refuses changes while its group rebalances, as it does after each new connector. */
  private HttpResponse<String> change(HttpRequest.Builder request) {
    return await()
        .atMost(RETRY_TIMEOUT)
        .until(() -> send(request), answer -> !isRebalancing(answer));
  }

  private static boolean isRebalancing(HttpResponse<String> answer) {
    return answer.statusCode() == CONFLICT && !answer.body().contains("already exists");
  }

  /** Deletes a connector, and waits until the worker has stopped its tasks. */
  public void delete(String name) {
    successful(change(request("/connectors/" + name).DELETE()));
    // The worker removes the status after the rebalance that revokes the tasks.
    await("connector " + name + " is deleted")
        .atMost(STATE_TIMEOUT)
        .until(() -> get("/connectors/" + name + "/status").statusCode() == NOT_FOUND);
  }

  /** Stops a connector, and deletes its offsets. */
  public void reset(String name) {
    successful(change(request("/connectors/" + name + "/stop").PUT(BodyPublishers.noBody())));
    HttpRequest.Builder deleteOffsets = request("/connectors/" + name + "/offsets").DELETE();
    // The worker rejects this request until the connector's tasks have stopped.
    await("the offsets of " + name + " are deleted")
        .atMost(RETRY_TIMEOUT)
        .until(() -> send(deleteOffsets).statusCode() / 100 == 2);
  }

  /** Resumes a stopped connector. */
  public void resume(String name) {
    successful(change(request("/connectors/" + name + "/resume").PUT(BodyPublishers.noBody())));
  }

  /** Waits until the connector and all of its tasks, at least one, are running. */
  public void awaitRunning(String name) {
    await("connector " + name + " is running")
        .atMost(STATE_TIMEOUT)
        // The status request returns 404 until the worker has started the connector.
        .until(
            () -> parse(get("/connectors/" + name + "/status")),
            status -> isRunning(status) && listsAllTasks(name, status));
  }

  /** Like {@link #awaitRunning}, but fails as soon as the connector or one of its tasks has. */
  void awaitRunningOrFailed(String name) {
    JsonNode last =
        await("connector " + name + " is running")
            .atMost(STATE_TIMEOUT)
            .until(
                () -> parse(get("/connectors/" + name + "/status")),
                status -> hasFailed(status) || (isRunning(status) && listsAllTasks(name, status)));
    if (hasFailed(last)) {
      throw new IllegalStateException("The connector " + name + " has failed.");
    }
  }

  private static boolean hasFailed(JsonNode status) {
    return status.findValuesAsText("state").contains("FAILED");
  }

  /** Returns a line for each connector with the states of its tasks, and one for each failure. */
  List<String> states() {
    HttpRequest.Builder request = request("/connectors?expand=status").timeout(CONNECT_TIMEOUT);
    List<String> lines = new ArrayList<>();
    for (JsonNode each : parse(successful(send(request)))) {
      JsonNode status = each.path("status");
      lines.add(
          "%s is %s, and its tasks are %s."
              .formatted(
                  status.path("name").asText(),
                  status.path("connector").path("state").asText(),
                  status.path("tasks").findValuesAsText("state")));
      status.findValuesAsText("trace").stream()
          .map(trace -> "  " + Diagnosis.causes(trace))
          .distinct()
          .forEach(lines::add);
    }
    return lines;
  }

  /** The status of a connector omits the tasks that have not started yet. */
  private boolean listsAllTasks(String name, JsonNode status) {
    JsonNode configured = parse(get("/connectors/" + name)).path("tasks");
    return configured.isArray() && status.path("tasks").size() >= configured.size();
  }

  /** Returns the stack traces of the connector's failed tasks. */
  public List<String> failures(String name) {
    return parse(get("/connectors/" + name + "/status")).findValuesAsText("trace");
  }

  /** Waits until the connector's only task has failed, and returns its stack trace. */
  public String awaitFailure(String name) {
    return await("the task of " + name + " fails")
        .atMost(STATE_TIMEOUT)
        .until(
            () -> {
              JsonNode task = parse(get("/connectors/" + name + "/status")).path("tasks").path(0);
              return task.path("state").asText().equals("FAILED")
                  ? task.path("trace").asText()
                  : "";
            },
            trace -> !trace.isEmpty());
  }

  /**
   * Returns the highest sequence number that all replicas of a source connector have committed as
   * their offset, or 0 if one has no offset yet.
   *
   * @param replicas the number of replicas that the connector runs
   */
  public long entry(String source, int replicas) {
    JsonNode offsets = parse(get("/connectors/" + source + "/offsets")).path("offsets");
    if (offsets.size() < replicas) {
      return 0;
    }
    return StreamSupport.stream(offsets.spliterator(), false)
        .mapToLong(each -> each.path("offset").path("seq").asLong())
        .min()
        .orElse(0);
  }

  private static boolean isRunning(JsonNode status) {
    JsonNode tasks = status.path("tasks");
    return hasStateRunning(status.path("connector"))
        && !tasks.isEmpty()
        && StreamSupport.stream(tasks.spliterator(), false).allMatch(ConnectRest::hasStateRunning);
  }

  private static boolean hasStateRunning(JsonNode connectorOrTask) {
    return connectorOrTask.path("state").asText().equals("RUNNING");
  }

  private HttpResponse<String> get(String path) {
    return send(request(path).GET());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(base + path)).timeout(REQUEST_TIMEOUT);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return HTTP.send(request.build(), BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static HttpResponse<String> successful(HttpResponse<String> response) {
    if (response.statusCode() / 100 != 2) {
      throw new IllegalStateException(
          response.request() + " answered " + response.statusCode() + ": " + response.body());
    }
    return response;
  }

  private BodyPublisher body(Map<String, String> config) {
    try {
      return BodyPublishers.ofString(json.writeValueAsString(config));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode parse(HttpResponse<String> response) {
    try {
      return json.readTree(response.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
