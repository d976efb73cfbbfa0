package io.picsou.lab.bench.connect;

import static io.picsou.standby.pair.model.ConnectCluster.isTemporary;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.etcd.replication.apply.StandbyApplier;
import io.picsou.standby.pair.check.AcceptedSettings;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.WorkerAddress;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Files;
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
final class WorkerGroup {
  /** Longer than the 90 s after which a busy worker fails a request with its own explanation. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(100);

  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 500;
  private static final RestSecurity NO_SECURITY =
      new RestSecurity(
          /* login= */ null, /* authorities= */ null, /* certificate= */ null, /* key= */ null);

  private static final String APPLIER = StandbyApplier.class.getName();
  private static final String HERDER =
      "org.apache.kafka.connect.runtime.distributed.DistributedHerder";

  /** Only the logs show which applier is active, and which worker leads. */
  static final List<String> LOG_LEVELS =
      List.of(
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
          "-Dorg.slf4j.simpleLogger.log." + APPLIER + "=debug",
          "-Dorg.slf4j.simpleLogger.log." + HERDER + "=info");

  private final String name;
  private final Set<Integer> lost = new HashSet<>();
  private final ConnectWorkers workers;
  private final ConnectCluster rest;

  /** Configures one worker on each host, without starting it. Use {@link #workers()} for that. */
  WorkerGroup(
      String name,
      List<Host> hosts,
      String bootstrapServers,
      Jvm jvm,
      Path plugins,
      Path directory,
      ServerOptions options) {
    this.name = name;
    Map<String, String> settings = settings(name, bootstrapServers, plugins);
    settings.put("exactly.once.source.support", options.exactlyOnce() ? "enabled" : "disabled");
    settings.put("scheduled.rebalance.max.delay.ms", "" + options.rebalanceDelayMillis());
    workers = new ConnectWorkers(directory, hosts, jvm, settings);
    List<WorkerAddress> addresses = workers.urls().stream().map(WorkerAddress::parse).toList();
    ConnectClient client = new ConnectClient(addresses, NO_SECURITY, REQUEST_TIMEOUT);
    rest =
        new ConnectCluster(
            new PairSide(name, Map.of("workers", String.join(",", workers.urls()))),
            (request, limit) ->
                client.retry(request, START_TIMEOUT, each -> isTemporary(each), reason -> {}));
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
    settings.put("offset.flush.interval.ms", "5000"); // As docs/install.md recommends.
    settings.put("plugin.path", plugins.toString());
    settings.put("plugin.discovery", "service_load");
    settings.put("key.converter", Replicator.BYTE_ARRAY_CONVERTER);
    settings.put("value.converter", Replicator.BYTE_ARRAY_CONVERTER);
    return settings;
  }

  ConnectWorkers workers() {
    return workers;
  }

  Map<String, Long> pids() {
    Map<String, Long> pids = new HashMap<>();
    for (int i = 0; i < workers.size(); i++) {
      pids.put("worker-" + name + (workers.size() == 1 ? "" : i), workers.process(i).pid());
    }
    return pids;
  }

  /** Returns the index of the worker that runs a task. */
  int workerOf(Task task) {
    return workers.urls().indexOf("http://" + task.worker());
  }

  /** An applier starts as active, and logs each change. */
  boolean isActiveApplier(String sink, Task task) throws IOException {
    return !lastLine(workerOf(task), APPLIER, sink + "-" + task.id() + "]").endsWith("standing by");
  }

  /** A new leader does not know what was lost, so it assigns the old one's tasks without delay. */
  boolean isLeader(int worker) throws IOException {
    return lastLine(worker, HERDER, "leaderUrl=")
        .contains("leaderUrl='" + workers.urls().get(worker) + "/");
  }

  private String lastLine(int worker, String logger, String text) throws IOException {
    return Files.readAllLines(workers.process(worker).log(), ISO_8859_1).stream()
        .filter(line -> line.contains(logger) && line.contains(text))
        .reduce("", (earlier, later) -> later);
  }

  /** Kills a worker. It stays down, unless it is the only one. */
  void kill(int worker) throws IOException {
    workers.process(worker).close();
    if (workers.size() == 1) {
      workers.start(worker);
    } else {
      lost.add(worker);
    }
  }

  /** Returns the settings that {@code picsou connect start} would register at these workers. */
  Map<String, String> negotiate(PairLink mirror, ConnectorRole role) throws InterruptedException {
    return AcceptedSettings.negotiate(rest, mirror, role).settings();
  }

  /** Creates or updates a connector, without waiting for its tasks. */
  void create(Replicator.Connector connector) throws IOException, InterruptedException {
    rest.change(connector.name(), connector.settings());
  }

  /** Pauses a connector, and waits until all its tasks are paused. */
  void pause(Replicator.Connector connector) throws IOException, InterruptedException {
    rest.pause(connector.name());
    awaitTasks(connector, "PAUSED");
  }

  /** Resumes a connector without waiting for its tasks. */
  void resume(Replicator.Connector connector) throws IOException, InterruptedException {
    rest.resume(connector.name());
  }

  /** Deletes a connector if it exists. */
  void delete(String connector) throws IOException, InterruptedException {
    rest.remove(connector);
  }

  /**
   * Waits until each task of a connector is in the given state, and no two share a worker. Two
   * tasks on one worker would share that host's links.
   */
  void awaitTasks(Replicator.Connector connector, String state)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      List<Task> status = checkHealthy(connector.name());
      if (status.stream()
              .filter(task -> task.state().equals(state))
              .map(Task::worker)
              .distinct()
              .count()
          == connector.tasks()) {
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
   * Returns the tasks of a connector.
   *
   * @throws IOException if a worker has exited, or the connector or one of its tasks has failed
   */
  List<Task> checkHealthy(String connector) throws IOException, InterruptedException {
    for (int i = 0; i < workers.size(); i++) {
      if (!lost.contains(i)) {
        workers.process(i).requireAlive();
      }
    }
    RegisteredConnector found = rest.connectors().get(connector);
    if (found != null && !found.failures().isEmpty()) {
      throw new IOException(String.join(" ", found.failures()));
    }
    return found == null ? List.of() : found.tasks();
  }
}
