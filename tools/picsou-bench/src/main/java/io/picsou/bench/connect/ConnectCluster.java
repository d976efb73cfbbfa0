package io.picsou.bench.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.rest.ConnectClient;
import io.picsou.cli.rest.ConnectClient.Request;
import io.picsou.cli.rest.RestResponse;
import io.picsou.cli.rest.RestSecurity;
import io.picsou.cli.rest.WorkerAddress;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The Connect workers of one side of a benchmark, and the requests that a round sends them. Not
 * thread-safe.
 */
final class ConnectCluster {
  /** Longer than the 90 s after which a busy worker fails a request with its own explanation. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(100);

  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 500;
  private static final RestSecurity NO_SECURITY =
      new RestSecurity(
          /* login= */ null, /* authorities= */ null, /* certificate= */ null, /* key= */ null);

  private final ConnectWorkers workers;
  private final ConnectClient client;

  /** Configures one worker on each host, without starting it. Use {@link #workers()} for that. */
  ConnectCluster(
      String name,
      List<Host> hosts,
      String bootstrapServers,
      Jvm jvm,
      Path plugins,
      Path directory,
      boolean exactlyOnce) {
    Map<String, String> settings = settings(name, bootstrapServers, plugins);
    settings.put("exactly.once.source.support", exactlyOnce ? "enabled" : "disabled");
    workers = new ConnectWorkers(directory, hosts, jvm, settings);
    List<WorkerAddress> addresses = workers.urls().stream().map(WorkerAddress::parse).toList();
    client = new ConnectClient(addresses, NO_SECURITY, REQUEST_TIMEOUT);
  }

  private static Map<String, String> settings(String name, String bootstrapServers, Path plugins) {
    Map<String, String> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrapServers);
    settings.put("group.id", name);
    for (String topic : List.of("config", "offset", "status")) {
      settings.put(topic + ".storage.topic", name + "-" + topic);
      settings.put(topic + ".storage.replication.factor", "1");
    }
    settings.put("offset.storage.partitions", "1");
    settings.put("status.storage.partitions", "1");
    // A worker that joins late must get its task at once.
    settings.put("scheduled.rebalance.max.delay.ms", "0");
    settings.put("plugin.path", plugins.toString());
    settings.put("plugin.discovery", "service_load");
    settings.put("key.converter", Replicator.BYTE_ARRAY_CONVERTER);
    settings.put("value.converter", Replicator.BYTE_ARRAY_CONVERTER);
    return settings;
  }

  ConnectWorkers workers() {
    return workers;
  }

  /** Creates or updates a connector, without waiting for its tasks. */
  void create(Replicator.Connector connector) throws IOException, InterruptedException {
    JsonNode config = new ObjectMapper().valueToTree(connector.settings());
    Request request =
        new Request("PUT", ConnectClient.connectorPath(connector.name()) + "/config", config);
    requireSuccess(request, sendUntilAccepted(request));
  }

  /** Pauses a connector, and waits until all its tasks are paused. */
  void pause(Replicator.Connector connector) throws IOException, InterruptedException {
    changeState(connector, "/pause");
    awaitTasks(connector, "PAUSED");
  }

  /** Resumes a connector without waiting for its tasks. */
  void resume(Replicator.Connector connector) throws IOException, InterruptedException {
    changeState(connector, "/resume");
  }

  private void changeState(Replicator.Connector connector, String action)
      throws IOException, InterruptedException {
    Request request =
        new Request(
            "PUT", ConnectClient.connectorPath(connector.name()) + action, /* body= */ null);
    requireSuccess(request, sendUntilAccepted(request));
  }

  /** Deletes a connector if it exists. */
  void delete(String connector) throws IOException, InterruptedException {
    Request request =
        new Request("DELETE", ConnectClient.connectorPath(connector), /* body= */ null);
    RestResponse response = sendUntilAccepted(request);
    if (response.status() != RestResponse.NOT_FOUND) {
      requireSuccess(request, response);
    }
  }

  /**
   * Sends a request, and retries while the workers reject it because their group is rebalancing or
   * its leader is starting.
   */
  private RestResponse sendUntilAccepted(Request request) throws IOException, InterruptedException {
    return client.retry(
        request,
        START_TIMEOUT,
        response -> response.status() == RestResponse.CONFLICT || response.isServerError(),
        reason -> {});
  }

  private static void requireSuccess(Request request, RestResponse response) throws IOException {
    if (!response.isSuccess()) {
      throw new IOException(request + " failed: " + response.error());
    }
  }

  /**
   * Waits until each task of a connector is in the given state, and no two share a worker. Two
   * tasks on one worker would share that host's links.
   */
  void awaitTasks(Replicator.Connector connector, String state)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      JsonNode status = checkHealthy(connector.name());
      Set<String> workersInState = new HashSet<>();
      for (JsonNode task : status.path("tasks")) {
        if (task.path("state").asText().equals(state)) {
          workersInState.add(task.path("worker_id").asText());
        }
      }
      if (workersInState.size() == connector.tasks()) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "the tasks were not %s on separate workers in time: %s".formatted(state, status));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /**
   * Returns the status of a connector.
   *
   * @throws IOException if a worker has exited, or the connector or one of its tasks has failed
   */
  JsonNode checkHealthy(String connector) throws IOException, InterruptedException {
    workers.requireAlive();
    JsonNode status =
        client.send(Request.get(ConnectClient.connectorPath(connector) + "/status")).json();
    if (status.findValuesAsText("state").contains("FAILED")) {
      throw new IOException("connector " + connector + " failed: " + status);
    }
    return status;
  }
}
