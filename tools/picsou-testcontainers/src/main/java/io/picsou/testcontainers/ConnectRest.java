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
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/** The REST interface of one Connect worker. Every call has a deadline. Thread-safe. */
public final class ConnectRest {
  private static final Duration CONNECT = Duration.ofSeconds(15);

  /** A busy worker answers late. It gives a request up by itself after 90 s, and says so. */
  private static final Duration CALL = Duration.ofSeconds(100);

  private static final Duration BUSY = Duration.ofSeconds(180);
  private static final Duration RUNNING = Duration.ofSeconds(180);
  private static final int BAD_REQUEST = 400;
  private static final int CONFLICT = 409;

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(CONNECT).build();
  private final ObjectMapper json = new ObjectMapper();
  private final String base;

  /**
   * @param base such as {@code http://localhost:8083}
   */
  public ConnectRest(String base) {
    this.base = base;
  }

  /** Whether the worker takes requests that need its group, not only ones about itself. */
  public boolean isReady() {
    try {
      return get("/connectors").statusCode() == 200;
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  /** The class names of the connectors that the worker found on its plugin path. */
  public List<String> plugins() {
    JsonNode plugins = parse(successful(get("/connector-plugins")));
    return StreamSupport.stream(plugins.spliterator(), false)
        .map(plugin -> plugin.path("class").asText())
        .toList();
  }

  /** Creates the connector, or gives the one of this name a new configuration. */
  public void put(String name, Map<String, String> config) {
    successful(tryPut(name, config));
  }

  /** Gives a connector a configuration that the worker refuses; returns why. */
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
    // A worker refuses changes while its group rebalances, as it does after each new connector.
    return await()
        .atMost(BUSY)
        .until(() -> send(request), answer -> answer.statusCode() != CONFLICT);
  }

  /** Removes a connector. */
  public void delete(String name) {
    successful(send(request("/connectors/" + name).DELETE()));
  }

  /** Stops a connector, and has it forget how far it was. */
  public void reset(String name) {
    successful(send(request("/connectors/" + name + "/stop").PUT(BodyPublishers.noBody())));
    HttpRequest.Builder forget = request("/connectors/" + name + "/offsets").DELETE();
    // Refused until its tasks have stopped.
    await("the offsets of " + name + " are gone")
        .atMost(BUSY)
        .until(() -> send(forget).statusCode() / 100 == 2);
  }

  /** Lets a stopped connector go on. */
  public void resume(String name) {
    successful(send(request("/connectors/" + name + "/resume").PUT(BodyPublishers.noBody())));
  }

  /** Waits until the connector and all of its tasks, at least one, are running. */
  public void awaitRunning(String name) {
    await("connector " + name + " is running")
        .atMost(RUNNING)
        // There is no status, 404, until the worker has taken the connector up.
        .until(() -> parse(get("/connectors/" + name + "/status")), ConnectRest::isRunning);
  }

  /** The traces of the connector's failed tasks. */
  public List<String> failures(String name) {
    return parse(get("/connectors/" + name + "/status")).findValuesAsText("trace");
  }

  /** Waits until the connector's only task has failed; returns its trace. */
  public String awaitFailure(String name) {
    return await("the task of " + name + " fails")
        .atMost(RUNNING)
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
   * The last entry of a log that all replicas of a source have in its topic and have committed.
   *
   * @param replicas how many it runs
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
    return isUp(status.path("connector"))
        && !tasks.isEmpty()
        && StreamSupport.stream(tasks.spliterator(), false).allMatch(ConnectRest::isUp);
  }

  private static boolean isUp(JsonNode part) {
    return part.path("state").asText().equals("RUNNING");
  }

  private HttpResponse<String> get(String path) {
    return send(request(path).GET());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(base + path)).timeout(CALL);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return http.send(request.build(), BodyHandlers.ofString());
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
