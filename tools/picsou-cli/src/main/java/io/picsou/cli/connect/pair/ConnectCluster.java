package io.picsou.cli.connect.pair;

import static io.picsou.cli.rest.ConnectClient.connectorPath;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.picsou.cli.rest.ConnectClient;
import io.picsou.cli.rest.ConnectClient.Request;
import io.picsou.cli.rest.RegisteredConnector;
import io.picsou.cli.rest.RegisteredConnector.Task;
import io.picsou.cli.rest.RestResponse;
import io.picsou.cli.rest.RestResponse.Offset;
import io.picsou.cli.rest.RestSecurity;
import io.picsou.cli.rest.UnreachableException;
import io.picsou.cli.rest.WorkerAddress;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The operations on connectors that the commands need, at the Connect cluster of one side. */
public final class ConnectCluster {
  /** Longer than the 30 s for which a worker's Kafka clients wait for a silent broker. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(35);

  /** How long a rebalance may take, as after the loss of a worker. */
  private static final Duration REBALANCE_TIMEOUT = Duration.ofMinutes(2);

  /**
   * A lost host may have had a broker too. The workers' own Kafka clients each wait for it in turn,
   * and by default an idle client keeps it in its metadata for five minutes ({@code
   * metadata.max.age.ms}).
   */
  private static final Duration LOST_HOST_TIMEOUT = Duration.ofMinutes(5);

  /** Validation does not wait for a rebalance, so an error that lasts is permanent. */
  private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(5);

  /** A worker answers {@code GET /} without Kafka and without its leader. */
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(4);

  /** Covers one request that is forwarded to a silent worker, and its repetition. */
  private static final Duration OWNER_TIMEOUT = REQUEST_TIMEOUT.plusSeconds(10);

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Side side;
  private final RestSecurity defaults;
  private final Consumer<String> out;
  private Transport transport;
  private Duration minRetryTimeout = Duration.ZERO;
  private boolean isNeeded = true;

  /** Whether a worker has shown that it knows all connectors. */
  private boolean started;

  /** Null until the workers were pinged. */
  private Map<WorkerAddress, String> unreachable;

  /** Delivers a request to the workers, and repeats it while they are not ready for it. */
  public interface Transport {
    RestResponse send(Request request, Duration limit)
        throws UnreachableException, InterruptedException;
  }

  /** Reaches the workers by other means than HTTP. */
  public ConnectCluster(Side side, Transport transport) {
    this(side, new RestSecurity(null, null, null, null), line -> {});
    this.transport = transport;
  }

  /**
   * @param defaults the credentials of the command line
   */
  public ConnectCluster(Side side, RestSecurity defaults, Consumer<String> out) {
    this.side = side;
    this.defaults = defaults;
    this.out = out;
  }

  /**
   * Repeats requests for at least this long.
   *
   * @param needed false if the operator has declared the side lost, so that it gets no extra time
   */
  public void retryFor(Duration timeout, boolean needed) {
    isNeeded = needed;
    minRetryTimeout = timeout;
  }

  /** Returns how long the workers may take for a change. */
  public Duration retryTimeout() throws InterruptedException {
    boolean mayRecover = isNeeded && !unreachable().isEmpty() && anyAnswers();
    return Collections.max(
        List.of(minRetryTimeout, mayRecover ? LOST_HOST_TIMEOUT : REBALANCE_TIMEOUT));
  }

  private boolean anyAnswers() throws InterruptedException {
    return !unreachable().keySet().containsAll(side.addresses());
  }

  /**
   * All connectors by name, each with its info and status. It takes two requests, because Connect
   * omits a connector that has no status yet from a list that expands the status.
   */
  public Map<String, RegisteredConnector> connectors() throws InterruptedException {
    awaitStartup();
    return get("/connectors?expand=info").connectors(get("/connectors?expand=status"));
  }

  /**
   * A worker that is starting lists no connectors, because it has not read its config topic yet. A
   * request for a single connector is answered only after that, even if no connector has the name.
   */
  private void awaitStartup() throws InterruptedException {
    if (!started) {
      Request request = Request.get(connectorPath("picsou-startup-check"));
      RestResponse response = send(request, retryTimeout());
      if (isTemporary(response)) {
        throw new RsmException(
            "the workers of %s are not ready: %s".formatted(side.name(), response.error()),
            true,
            null);
      }
      started = true;
    }
  }

  /**
   * The errors that the workers find in a connector's settings, by setting. Absent if a gateway
   * does not route validation requests.
   */
  public Optional<Map<String, String>> validate(String name, Map<String, String> settings)
      throws InterruptedException {
    ObjectNode named = JSON.<ObjectNode>valueToTree(settings).put("name", name);
    String path = "/connector-plugins/" + settings.get("connector.class") + "/config/validate";
    Request request = new Request("PUT", path, named);
    RestResponse response = send(request, VALIDATION_TIMEOUT);
    if (response.status() == RestResponse.NOT_FOUND) {
      return Optional.empty();
    }
    Map<String, String> errors = checked(request, response).invalidSettings();
    errors.replaceAll((key, error) -> Secrets.redact(error, settings));
    return Optional.of(errors);
  }

  /**
   * Whether each listed worker that answers is known to accept the settings. A worker validates
   * with its own plugins, which differ during an upgrade.
   */
  public boolean allAccept(String name, Map<String, String> settings) throws InterruptedException {
    for (WorkerAddress address : side.addresses()) {
      ConnectCluster worker =
          side.addresses().size() == 1
              ? this
              : new ConnectCluster(side, overHttp(clientOf(List.of(address))));
      if (!unreachable().containsKey(address)
          && !worker.validate(name, settings).map(Map::isEmpty).orElse(false)) {
        return false;
      }
    }
    return anyAnswers();
  }

  /** The committed offsets of a connector. */
  public Optional<List<Offset>> offsets(String name) throws InterruptedException {
    return get(connectorPath(name) + "/offsets").offsets();
  }

  /** Returns the listed workers that did not answer at first contact, with the reasons. */
  public Map<WorkerAddress, String> unreachable() throws InterruptedException {
    if (unreachable == null) {
      Map<WorkerAddress, String> reasons = new HashMap<>();
      // A single address has no alternative, so it always gets the full timeout.
      if (side.addresses().size() > 1) {
        for (WorkerAddress each : side.addresses()) {
          try {
            clientOf(List.of(each), PING_TIMEOUT).send(Request.get("/"));
          } catch (UnreachableException e) {
            reasons.put(each, e.getMessage());
          }
        }
      }
      unreachable = reasons;
    }
    return unreachable;
  }

  /** Returns the tasks that are known to have no worker, whatever state they last reported. */
  public List<Task> lostTasks(RegisteredConnector connector) throws InterruptedException {
    Set<WorkerAddress> down = unreachable().keySet();
    return connector.tasks().stream()
        .filter(
            task ->
                task.state().equals("UNASSIGNED")
                    || down.stream().anyMatch(each -> each.isWorker(task.worker())))
        .toList();
  }

  /**
   * Whether a connector's instance has no worker. Its status cannot show that, so this asks for a
   * restart of the instance, which leaves its tasks running.
   */
  public boolean isOrphaned(String name) throws InterruptedException {
    Request request = new Request("POST", connectorPath(name) + "/restart", null);
    return hasNoOwner(request, send(request, OWNER_TIMEOUT));
  }

  /** Connect words it like this if the leader knows no worker to forward the restart to. */
  private static boolean hasNoOwner(Request request, RestResponse response) {
    return request.path().endsWith("/restart")
        && response.status() == RestResponse.CONFLICT
        && response.body().contains("no known leader URL");
  }

  /** Creates a connector in the state STOPPED. */
  public void create(String name, Map<String, String> settings) throws InterruptedException {
    Object body = Map.of("name", name, "config", settings, "initial_state", "STOPPED");
    Request request = new Request("POST", "/connectors", JSON.valueToTree(body));
    RestResponse response = send(request, retryTimeout());
    if (!existsAlready(response)) {
      requireSuccess(request, response);
      return;
    }
    // An existing connector counts as success only if this same request was delivered twice.
    RegisteredConnector existing = connectors().get(name);
    if (existing == null || !existing.settings().equals(settings)) {
      throw RsmException.fatal(
          "connector %s already exists at %s with other settings. Run this command again"
              .formatted(name, side.name()));
    }
  }

  public void change(String name, Map<String, String> settings) throws InterruptedException {
    apply(new Request("PUT", connectorPath(name) + "/config", JSON.valueToTree(settings)));
  }

  /** Stops the connector's tasks. It keeps its offsets. */
  public void stop(String name) throws InterruptedException {
    apply("PUT", name, "/stop");
  }

  public void pause(String name) throws InterruptedException {
    apply("PUT", name, "/pause");
  }

  public void resume(String name) throws InterruptedException {
    apply("PUT", name, "/resume");
  }

  /** Restarts a connector and its tasks, or only those that have failed. */
  public void restart(String name, boolean onlyFailed) throws InterruptedException {
    apply("POST", name, "/restart?includeTasks=true&onlyFailed=" + onlyFailed);
  }

  /** Resets the offsets of a stopped connector. */
  public void resetOffsets(String name) throws InterruptedException {
    apply("DELETE", name, "/offsets");
  }

  /** Changes offsets of a stopped source connector. A null offset deletes that of its partition. */
  public void alterOffsets(String name, List<Offset> offsets) throws InterruptedException {
    JsonNode body = JSON.valueToTree(Map.of("offsets", offsets));
    apply(new Request("PATCH", connectorPath(name) + "/offsets", body));
  }

  public void remove(String name) throws InterruptedException {
    apply("DELETE", name, "");
  }

  /** A client for some of the side's workers. */
  public ConnectClient clientOf(List<WorkerAddress> addresses) {
    return clientOf(addresses, REQUEST_TIMEOUT);
  }

  private ConnectClient clientOf(List<WorkerAddress> addresses, Duration timeout) {
    return new ConnectClient(addresses, side.restSecurity().orElse(defaults), timeout);
  }

  private void apply(String method, String name, String action) throws InterruptedException {
    apply(new Request(method, connectorPath(name) + action, null));
  }

  private void apply(Request request) throws InterruptedException {
    RestResponse response = send(request, retryTimeout());
    // A request is repeated if its response was lost, so a DELETE may find nothing to delete.
    if (response.status() != RestResponse.NOT_FOUND || !request.method().equals("DELETE")) {
      requireSuccess(request, response);
    }
  }

  private RestResponse get(String path) throws InterruptedException {
    Request request = Request.get(path);
    return checked(request, send(request, retryTimeout()));
  }

  private RestResponse checked(Request request, RestResponse response) {
    requireSuccess(request, response);
    if (!response.isObject()) {
      throw RsmException.fatal(
          "the response to %s is not Kafka Connect's. Check %s.workers"
              .formatted(request, side.name()));
    }
    return response;
  }

  private void requireSuccess(Request request, RestResponse response) {
    if (!response.isSuccess()) {
      throw RsmException.fatal(
          "the workers of %s refuse %s: %s"
              .formatted(side.name(), request, redact(response.error(), request)));
    }
  }

  /** Workers quote settings in their errors. */
  private static String redact(String error, Request request) {
    if (request.body() == null || request.body().has("offsets")) {
      return error;
    }
    JsonNode config = request.body().has("config") ? request.body().get("config") : request.body();
    return Secrets.redact(
        error, JSON.convertValue(config, new TypeReference<Map<String, String>>() {}));
  }

  private RestResponse send(Request request, Duration limit) throws InterruptedException {
    if (transport == null) {
      List<WorkerAddress> addresses = new ArrayList<>(side.addresses());
      Transport all = overHttp(clientOf(addresses));
      addresses.removeAll(unreachable().keySet());
      transport =
          addresses.isEmpty() || unreachable().isEmpty()
              ? all
              : preferring(overHttp(clientOf(addresses)), all);
    }
    try {
      return transport.send(request, limit);
    } catch (UnreachableException e) {
      throw new RsmException(
          "no worker of %s answers (%s)".formatted(side.name(), e.getMessage()), true, null);
    }
  }

  /** Asks silent workers only if the others are gone, because each attempt would wait for them. */
  private static Transport preferring(Transport answering, Transport all) {
    return (request, limit) -> {
      try {
        return answering.send(request, limit);
      } catch (UnreachableException e) {
        if (e.timedOut()) {
          throw e;
        }
        return all.send(request, limit);
      }
    };
  }

  private Transport overHttp(ConnectClient client) {
    return (request, limit) ->
        client.retry(
            request,
            limit,
            response -> isTemporary(response) && !hasNoOwner(request, response),
            reason ->
                out.accept(
                    "  waiting for the workers of %s: %s"
                        .formatted(side.name(), redact(reason, request))));
  }

  /** Whether the cluster is rebalancing, or the tasks of a stopped connector still run. */
  public static boolean isTemporary(RestResponse response) {
    return !response.isSuccess()
        && ((response.status() == RestResponse.CONFLICT && !existsAlready(response))
            || response.isServerError()
            || response.body().contains("STOPPED state"));
  }

  private static boolean existsAlready(RestResponse response) {
    return response.status() == RestResponse.CONFLICT && response.body().contains("already exists");
  }
}
