package io.picsou.standby.pair.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.ProxyResponse;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** A response of a Connect worker or of its gateway. No other class parses their JSON. */
public record RestResponse(int status, String body) {
  public static final int NOT_FOUND = 404;
  public static final int CONFLICT = 409;

  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int MESSAGE_CHARACTERS = 1_000;
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_LONG_FOR_INTS);

  /** A committed offset. Each connector defines the fields of both maps. */
  public record Offset(Map<String, Object> partition, Map<String, Object> offset) {}

  public record Plugin(String type, String version) {}

  /** What a worker says about itself. A value that it does not report is empty. */
  public record Worker(String version, String kafkaCluster) {}

  /** Whether the status is 2xx. */
  public boolean isSuccess() {
    return status / 100 == 2;
  }

  /** Whether the status is 5xx. */
  public boolean isServerError() {
    return status / 100 == 5;
  }

  /**
   * Whether a proxy has failed the request for now, for example because it has not reached a worker
   * or limits the rate.
   */
  boolean isTemporaryProxyError() {
    return status >= 400 && !isConnectError() && !new ProxyResponse(status).isPermanent();
  }

  /** Whether the login lacks the permission for the request. */
  public boolean isForbidden() {
    return status == UNAUTHORIZED || status == FORBIDDEN;
  }

  /** Connect's own errors are JSON objects with an error code; those of gateways are not. */
  boolean isConnectError() {
    return json().has("error_code");
  }

  /** Whether the status is 404, and does not come from Connect's REST resources. */
  public boolean isUnrouted() {
    return status == NOT_FOUND && !isConnectError();
  }

  /**
   * Whether this is the error page of Jetty, which a worker runs without any handler while it
   * starts or stops. Jetty sends that page only for some methods, such as GET.
   */
  boolean isJettyError() {
    return json().has("url") && json().path("status").asInt() == status;
  }

  /** The body; a missing node if it is not JSON. */
  private JsonNode json() {
    try {
      return JSON.readTree(body);
    } catch (JsonProcessingException e) {
      return JSON.missingNode();
    }
  }

  /** What went wrong, in one line, with the remedy where the status implies one. */
  public String error() {
    String message = json().path("message").asText().replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
    String text =
        message.isEmpty()
            ? "HTTP status " + status
            : message.substring(0, Math.min(message.length(), MESSAGE_CHARACTERS));
    return switch (status) {
      case UNAUTHORIZED, FORBIDDEN ->
          text
              + ". Check the REST user, its password and its permissions"
              + (isConnectError() ? "" : ", also at any proxy");
      case NOT_FOUND ->
          isConnectError()
              ? text
              : text + ". Check the path in the address, and the routes of any proxy";
      default ->
          isSuccess() || isConnectError() || isJettyError()
              ? text
              : proxyError(message.isEmpty() ? "" : " (" + text + ")");
    };
  }

  private String proxyError(String detail) {
    ProxyResponse proxy = new ProxyResponse(status);
    return proxy + detail + (proxy.isPermanent() ? "; " + proxy.remedy() : "");
  }

  public boolean isObject() {
    return json().isObject();
  }

  /** Whether the body has no fields or elements. */
  public boolean isEmpty() {
    return json().isEmpty();
  }

  /** Whether the body describes a connector. */
  public boolean isConnector() {
    return json().has("config");
  }

  public Worker worker() {
    return new Worker(json().path("version").asText(), json().path("kafka_cluster_id").asText(""));
  }

  public Optional<List<Plugin>> plugins() {
    return list(
        json(), each -> new Plugin(each.path("class").asText(), each.path("version").asText()));
  }

  /** Returns the offsets without deleted ones, or nothing if the body has no such list. */
  public Optional<List<Offset>> offsets() {
    return list(
            json().path("offsets"),
            each -> new Offset(fields(each.path("partition")), fields(each.path("offset"))))
        .map(all -> all.stream().filter(each -> each.offset() != null).toList());
  }

  /** Returns the topics that a connector has used, or nothing if the body has no such list. */
  public Optional<List<String>> activeTopics(String connector) {
    return list(json().path(connector).path("topics"), JsonNode::asText);
  }

  /** Returns null for anything but an object. */
  private static Map<String, Object> fields(JsonNode node) {
    return node.isObject()
        ? JSON.convertValue(node, new TypeReference<Map<String, Object>>() {})
        : null;
  }

  /** Returns the first error of each setting that has failed a validation. */
  public Map<String, String> invalidSettings() {
    Map<String, String> errors = new TreeMap<>();
    for (JsonNode config : json().path("configs")) {
      for (JsonNode error : config.at("/value/errors")) {
        errors.putIfAbsent(config.at("/value/name").asText(), error.asText());
      }
    }
    return errors;
  }

  /** Whether a validation lists a setting as one that the plugin defines. */
  public boolean definesSetting(String key) {
    return json()
        .path("configs")
        .valueStream()
        .anyMatch(each -> each.at("/definition/name").asText().equals(key));
  }

  /** Returns the values that a validation recommends for a setting. */
  public List<String> recommendedValues(String key) {
    return json()
        .path("configs")
        .valueStream()
        .filter(each -> each.at("/value/name").asText().equals(key))
        .flatMap(each -> each.at("/value/recommended_values").valueStream())
        .map(JsonNode::asText)
        .toList();
  }

  /** Joins this list with {@code expand=info} and one with {@code expand=status}, by name. */
  public Map<String, RegisteredConnector> connectors(RestResponse statusList) {
    JsonNode statuses = statusList.json();
    Map<String, RegisteredConnector> all = new TreeMap<>();
    for (Map.Entry<String, JsonNode> each : json().properties()) {
      String name = each.getKey();
      Map<String, String> settings = new TreeMap<>();
      for (Map.Entry<String, JsonNode> setting : each.getValue().at("/info/config").properties()) {
        settings.put(setting.getKey(), setting.getValue().asText(""));
      }
      settings.remove("name");
      JsonNode status = statuses.path(name).path("status");
      List<Task> tasks = list(status.path("tasks"), RestResponse::task).orElse(List.of());
      all.put(name, new RegisteredConnector(name, settings, task(status.path("connector")), tasks));
    }
    return all;
  }

  private static Task task(JsonNode task) {
    String state = task.path("state").asText("UNASSIGNED");
    String trace = task.path("trace").asText("");
    FailureCause cause = FailureCause.of(trace);
    String error = task.hasNonNull("trace") ? StackTraces.summary(trace, cause) : null;
    return new Task(task.path("id").asInt(), task.path("worker_id").asText(), state, error, cause);
  }

  private static <T> Optional<List<T>> list(JsonNode array, Function<JsonNode, T> parser) {
    return Optional.of(array)
        .filter(JsonNode::isArray)
        .map(all -> all.valueStream().map(parser).toList());
  }
}
