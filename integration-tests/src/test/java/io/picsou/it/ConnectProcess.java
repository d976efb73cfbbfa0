package io.picsou.it;

import io.picsou.local.LocalPorts;
import io.picsou.testcontainers.ConnectRest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * One distributed Connect worker in its own process, configured like the worker of the examples.
 * Restarts keep the REST port and the group, so a restarted worker resumes its connectors. Not
 * thread-safe.
 */
final class ConnectProcess implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(240);

  private final int port = LocalPorts.next();
  private final ConnectRest rest = new ConnectRest("http://localhost:" + port);
  private final JavaProcess process;

  private ConnectProcess(
      Path directory,
      String side,
      String bootstrap,
      Path pluginPath,
      Map<String, String> overrides,
      JavaProcess.Jvm jvm) {
    String name = "worker-" + side;
    Path config = directory.resolve(name + ".properties");
    Properties properties = properties(side, bootstrap, pluginPath);
    properties.putAll(overrides);
    TestFiles.write(config, properties);
    process =
        new JavaProcess(
            "org.apache.kafka.connect.cli.ConnectDistributed",
            directory.resolve(name + ".log"),
            "512m",
            jvm,
            List.of(config.toString()));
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
    return start(directory, side, bootstrap, pluginPath, overrides, JavaProcess.Jvm.USUAL);
  }

  /** Starts a worker from other jars, or with more JVM options. */
  static ConnectProcess start(
      Path directory,
      String side,
      String bootstrap,
      Path pluginPath,
      Map<String, String> overrides,
      JavaProcess.Jvm jvm) {
    ConnectProcess worker =
        new ConnectProcess(directory, side, bootstrap, pluginPath, overrides, jvm);
    worker.restart();
    return worker;
  }

  /** Returns the address of its REST API, as host:port. */
  String address() {
    return "localhost:" + port;
  }

  ConnectRest rest() {
    return rest;
  }

  void kill() {
    process.kill();
  }

  void restart() {
    process.start(START_TIMEOUT, rest::isReady);
  }

  @Override
  public void close() {
    process.close();
  }

  private Properties properties(String side, String bootstrap, Path pluginPath) {
    Properties properties = TestFiles.exampleWorker(side);
    properties.put("bootstrap.servers", bootstrap);
    properties.put("listeners", "http://localhost:" + port);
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
