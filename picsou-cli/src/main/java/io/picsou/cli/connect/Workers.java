package io.picsou.cli.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.picsou.cli.status.RestErrors;
import io.picsou.cli.status.RestLogin;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes connectors at the Connect workers of one side, any of which speaks for all. Every call
 * has a deadline.
 */
final class Workers {
  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final Duration CALL = Duration.ofSeconds(30);

  /** How long a group may be busy with an earlier change, as after a worker was lost. */
  private static final Duration BUSY = Duration.ofMinutes(2);

  private static final long PAUSE_MILLIS = 300;
  private static final int REDIRECT = 300;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int ERROR = 500;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Side side;
  private final List<URI> addresses;
  private final HttpClient http;
  private final String login;

  Workers(Side side, RestLogin login) {
    this.side = side;
    this.addresses = side.workers().stream().map(RestLogin::address).toList();
    this.http = login.client(CONNECT);
    this.login = login.header();
  }

  /**
   * All connectors by name, each with its info and status. It takes two requests, because Connect
   * omits a connector that has no status yet from a list that expands the status.
   */
  Map<String, JsonNode> connectors() throws InterruptedException {
    JsonNode infos = parse(send("GET", "/connectors?expand=info", null));
    JsonNode statuses = parse(send("GET", "/connectors?expand=status", null));
    Map<String, JsonNode> connectors = new TreeMap<>();
    for (Map.Entry<String, JsonNode> each : infos.properties()) {
      String name = each.getKey();
      JsonNode status = statuses.path(name).path("status");
      ObjectNode connector = JSON.createObjectNode();
      connector.set("info", each.getValue().path("info"));
      connector.set("status", status.isObject() ? status : unassigned(name));
      connectors.put(name, connector);
    }
    return connectors;
  }

  private static JsonNode unassigned(String name) {
    return JSON.valueToTree(
        Map.of("name", name, "connector", Map.of("state", "UNASSIGNED"), "tasks", List.of()));
  }

  /** The errors that the workers find in a connector's settings, by setting. */
  Map<String, String> validate(String name, Map<String, String> settings)
      throws InterruptedException {
    Map<String, String> named = new TreeMap<>(settings);
    named.put("name", name);
    String path = "/connector-plugins/" + settings.get("connector.class") + "/config/validate";
    Map<String, String> errors = new TreeMap<>();
    for (JsonNode config : parse(send("PUT", path, named)).path("configs")) {
      JsonNode value = config.path("value");
      for (JsonNode error : value.path("errors")) {
        errors.putIfAbsent(value.path("name").asText(), error.asText());
      }
    }
    return errors;
  }

  /** The committed offsets of a connector. */
  JsonNode offsets(String name) throws InterruptedException {
    return parse(send("GET", path(name) + "/offsets", null)).path("offsets");
  }

  /** Whether a connector in what {@link #connectors} returned has exactly these settings. */
  static boolean hasSettings(JsonNode connector, Map<String, String> wanted) {
    Map<String, String> settings = settings(connector);
    settings.remove("name");
    return settings.equals(wanted);
  }

  /** Whether a connector was stopped, and none of its tasks is still at work. */
  boolean isAtRest(String name) throws InterruptedException {
    JsonNode connector = connectors().get(name);
    return connector == null
        || (Sites.isStopped(connector) && connector.path("status").path("tasks").isEmpty());
  }

  /** The settings in what {@link #connectors} gave. */
  static Map<String, String> settings(JsonNode connector) {
    return JSON.convertValue(
        connector.path("info").path("config"), new TypeReference<TreeMap<String, String>>() {});
  }

  /** Creates a connector that does not run yet. */
  void create(String name, Map<String, String> settings) throws InterruptedException {
    Object request = Map.of("name", name, "config", settings, "initial_state", "STOPPED");
    if (send("POST", "/connectors", request).statusCode() != CONFLICT) {
      return;
    }
    // It exists. That is a success only if this very request was sent before.
    JsonNode existing = connectors().get(name);
    if (existing == null || !hasSettings(existing, settings)) {
      throw RsmException.fatal(
          "connector %s already exists at %s with other settings. Run this command again"
              .formatted(name, side.name()));
    }
  }

  /** Gives a connector other settings. */
  void change(String name, Map<String, String> settings) throws InterruptedException {
    send("PUT", path(name) + "/config", settings);
  }

  /** Ends the connector's tasks. It keeps its place. */
  void stop(String name) throws InterruptedException {
    send("PUT", path(name) + "/stop", null);
  }

  /** Lets a stopped connector go on. */
  void resume(String name) throws InterruptedException {
    send("PUT", path(name) + "/resume", null);
  }

  /** Starts what has failed of a connector. */
  void restart(String name) throws InterruptedException {
    send("POST", path(name) + "/restart?includeTasks=true&onlyFailed=true", null);
  }

  /** Restarts a connector and all of its tasks. */
  void restartAll(String name) throws InterruptedException {
    send("POST", path(name) + "/restart?includeTasks=true&onlyFailed=false", null);
  }

  /** Has a stopped connector forget its place. */
  void forgetPlace(String name) throws InterruptedException {
    send("DELETE", path(name) + "/offsets", null);
  }

  /** Removes a connector. */
  void remove(String name) throws InterruptedException {
    send("DELETE", path(name), null);
  }

  private static String path(String name) {
    return "/connectors/" + name;
  }

  /** Sends a request that may come twice until the workers take it. */
  private HttpResponse<String> send(String method, String path, Object body)
      throws InterruptedException {
    long end = System.nanoTime() + BUSY.toNanos();
    while (true) {
      HttpResponse<String> answer = sendToAny(method, path, body, end);
      int status = answer.statusCode();
      // A request whose answer was lost comes again.
      boolean done =
          (status == NOT_FOUND && method.equals("DELETE"))
              || (status == CONFLICT && answer.body().contains("already exists"));
      if (status < REDIRECT || done) {
        return answer;
      }
      if (!isBusy(answer) || System.nanoTime() - end > 0) {
        throw RsmException.fatal(
            "the workers of %s refuse %s %s: %s"
                .formatted(side.name(), method, path, message(answer)));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /** Whether the same request may succeed later: the group is changing, or tasks still end. */
  private static boolean isBusy(HttpResponse<String> answer) {
    return answer.statusCode() == CONFLICT
        || answer.statusCode() >= ERROR
        || answer.body().contains("STOPPED state");
  }

  private static String message(HttpResponse<String> answer) {
    try {
      String message = JSON.readTree(answer.body()).path("message").asText();
      return message.isEmpty() ? "HTTP status " + answer.statusCode() : message;
    } catch (IOException e) {
      return "HTTP status " + answer.statusCode();
    }
  }

  /** A worker that is only slow is asked again. */
  private HttpResponse<String> sendToAny(String method, String path, Object body, long end)
      throws InterruptedException {
    boolean slow;
    String reason = "";
    do {
      slow = false;
      for (URI address : addresses) {
        try {
          return http.send(request(address, method, path, body), BodyHandlers.ofString(UTF_8));
        } catch (IOException e) {
          slow |= e instanceof HttpTimeoutException && !(e instanceof HttpConnectTimeoutException);
          reason = address.getAuthority() + ": " + RestErrors.text(e);
        }
      }
    } while (slow && System.nanoTime() - end < 0);
    throw new RsmException(
        "no worker of %s answers (%s)".formatted(side.name(), reason), true, null);
  }

  private HttpRequest request(URI address, String method, String path, Object body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(address + path))
            .timeout(CALL)
            .header("Content-Type", "application/json")
            .method(method, publisher(body));
    if (login != null) {
      request.header("Authorization", login);
    }
    return request.build();
  }

  private static BodyPublisher publisher(Object body) {
    try {
      return body == null
          ? BodyPublishers.noBody()
          : BodyPublishers.ofString(JSON.writeValueAsString(body));
    } catch (IOException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static JsonNode parse(HttpResponse<String> answer) {
    try {
      return JSON.readTree(answer.body());
    } catch (IOException e) {
      throw RsmException.fatal("a worker's answer is no JSON: " + answer.body());
    }
  }
}
