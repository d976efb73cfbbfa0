package io.picsou.it;

import io.picsou.testcontainers.ConnectRest;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.Unchecked;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * One distributed Connect worker in its own process, configured like the worker of the examples.
 * Restarts keep the REST port and the group, so a restarted worker resumes its connectors. Not
 * thread-safe.
 */
final class ConnectProcess implements AutoCloseable {
  private final ConnectWorkers worker;
  private final ConnectRest rest;

  private ConnectProcess(
      Path directory,
      String side,
      String bootstrap,
      Path pluginPath,
      Map<String, String> overrides,
      KafkaJvm jvm) {
    Properties properties = properties(side, bootstrap, pluginPath);
    properties.putAll(overrides);
    List<Host> hosts = List.of(new Host("worker-" + side, "localhost", List.of()));
    worker = new ConnectWorkers(directory, hosts, jvm.withHeap("512m"), properties);
    rest = new ConnectRest(worker.urls().get(0));
  }

  /**
   * Starts a worker and waits until it is in its group and its REST API answers.
   *
   * @param directory where its configuration and log go
   * @param side distinguishes the worker's group and internal topics from those of other workers
   * @param pluginPath a directory with one directory per unpacked plugin archive
   */
  static ConnectProcess start(Path directory, String side, String bootstrap, Path pluginPath) {
    return start(directory, side, bootstrap, pluginPath, Map.of());
  }

  /** Starts a worker that differs from the example's in some settings. */
  static ConnectProcess start(
      Path directory,
      String side,
      String bootstrap,
      Path pluginPath,
      Map<String, String> overrides) {
    return start(directory, side, bootstrap, pluginPath, overrides, KafkaJvm.USUAL);
  }

  /** Starts a worker from other jars, or with more JVM options. */
  static ConnectProcess start(
      Path directory,
      String side,
      String bootstrap,
      Path pluginPath,
      Map<String, String> overrides,
      KafkaJvm jvm) {
    ConnectProcess worker =
        new ConnectProcess(directory, side, bootstrap, pluginPath, overrides, jvm);
    worker.restart();
    return worker;
  }

  /** Returns the address of its REST API, as host:port. */
  String address() {
    return URI.create(worker.urls().get(0)).getAuthority();
  }

  ConnectRest rest() {
    return rest;
  }

  /** Shuts the worker down cleanly, so that it commits its offsets and leaves its groups. */
  void stop() {
    worker.stop();
  }

  void kill() {
    worker.close();
  }

  void restart() {
    Unchecked.run(worker::start);
    Unchecked.run(worker::awaitReady);
  }

  @Override
  public void close() {
    worker.close();
  }

  private static Properties properties(String side, String bootstrap, Path pluginPath) {
    Properties properties = TestFiles.exampleWorker(side);
    properties.put("bootstrap.servers", bootstrap);
    properties.put("rest.advertised.host.name", "localhost");
    properties.put("plugin.path", pluginPath.toString());
    shortenSessionTimeouts(properties);
    return properties;
  }

  /** By default, a killed worker stays a member of its groups for up to 45 s. */
  private static void shortenSessionTimeouts(Properties properties) {
    properties.put("session.timeout.ms", "6000");
    properties.put("heartbeat.interval.ms", "2000");
    properties.put("consumer.session.timeout.ms", "6000");
    properties.put("consumer.heartbeat.interval.ms", "2000");
  }
}
