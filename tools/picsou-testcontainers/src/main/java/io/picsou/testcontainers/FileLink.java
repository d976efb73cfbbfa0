package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;

/**
 * Replication of a text log by the four connectors of the quick start. Side a has three replicas of
 * the log, which vote on each line, and side b has three copies. Each side has a Connect worker,
 * and both share one Kafka broker. Not thread-safe.
 *
 * <pre>{@code
 * try (FileLink link = new FileLink(Path.of("picsou/build/dist"), emptyDirectory)) {
 *   link.start();
 *   link.append("hello");
 *   link.awaitCopies(List.of("hello"), Duration.ofMinutes(1));
 * }
 * }</pre>
 *
 * <p>The environment variable {@code KAFKA_IMAGE} replaces the default image.
 */
public final class FileLink implements Startable {
  private static final String RECEIVER_PORTS = ":7100-7109";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final ConnectSites sites;
  private final ReplicaFiles files;

  /** Null unless the workers run without a mount of the directory. */
  private DirectoryRelay relay;

  /** The configuration of each connector, by its name. */
  private final Map<String, Map<String, String>> connectors = new LinkedHashMap<>();

  /**
   * Describes a link; {@link #start} starts it.
   *
   * @param release a directory with the two plugin archives of one release, as {@code make dist}
   *     writes them
   * @param directory an existing directory for the logs and their copies, such as JUnit's temporary
   *     directory. The workers mount it, so the start makes it writable for all users. If the
   *     Docker engine does not see it, a thread copies its changes to and from the workers.
   */
  public FileLink(Path release, Path directory) {
    sites = new ConnectSites(new Release(release).plugins());
    files = new ReplicaFiles(directory.toAbsolutePath());
    for (String file : List.of("1-reader", "2-sender", "3-receiver", "4-writer")) {
      Examples.Connector example = Examples.connector("quick-start/file/" + file + ".json");
      connectors.put(example.name(), new LinkedHashMap<>(example.config()));
    }
    // In the quick start, both sides share one host.
    String receivers = LinkNetwork.host("b") + RECEIVER_PORTS;
    withSetting("orders-sender", "picsou.receiving.places", receivers);
    withSetting("orders-receiver", "picsou.receiving.places", receivers);
    withSetting("orders-receiver", "picsou.listen", "0.0.0.0" + RECEIVER_PORTS);
    withSetting("orders-sender", "picsou.secret", LinkSecret.REFERENCE);
    withSetting("orders-receiver", "picsou.secret", LinkSecret.REFERENCE);
    // The test runs as another user than the workers.
    withSetting("orders-writer", "file.permissions", "644");
  }

  /**
   * Overrides a setting of a connector before the start.
   *
   * @param connector orders-reader, orders-sender, orders-receiver or orders-writer
   * @throws IllegalArgumentException for {@code file.segment.bytes}, because each copy must be one
   *     file
   */
  public FileLink withSetting(String connector, String key, String value) {
    if (!connectors.containsKey(connector)) {
      throw new IllegalArgumentException(
          "there is no connector %s; the link has %s".formatted(connector, connectors.keySet()));
    }
    if (key.equals("file.segment.bytes")) {
      // The workers would create directories whose files a test of another user cannot delete.
      throw new IllegalArgumentException("FileLink does not support file.segment.bytes");
    }
    connectors.get(connector).put(key, value);
    return this;
  }

  /** Replaces the default image of the broker and the workers. */
  public FileLink withImage(String kafkaAndConnect) {
    sites.setImage(kafkaAndConnect);
    return this;
  }

  /** Runs the containers in the given network. The caller remains responsible for closing it. */
  public FileLink withNetwork(Network network) {
    sites.setNetwork(network);
    return this;
  }

  /** Customizes each container before it starts, for example with labels or log consumers. */
  public FileLink withChanges(Consumer<GenericContainer<?>> customizer) {
    sites.setCustomizer(customizer);
    return this;
  }

  /**
   * Starts the servers, unless they run already, and returns when all tasks run. If that fails, the
   * exception has the states of the tasks and the last errors of the workers.
   */
  @Override
  public void start() {
    if (!sites.isStarted()) {
      files.prepare();
      DirectoryMount mount = new DirectoryMount(files.directory());
      sites.start(List.of(), worker -> prepare(worker, mount));
      // The user's customizer may have added or removed a mount.
      if (!mount.isVisibleIn(workerA())) {
        relay = new DirectoryRelay(files.directory(), workerA(), workerB());
        relay.start();
      }
    }
    Diagnosis.run(this::startConnectors, this::describe);
  }

  private String describe() {
    return (relay == null ? "" : relay.describe()) + sites.describe();
  }

  private static void prepare(ConnectContainer worker, DirectoryMount mount) {
    mount.addIfSupported(worker);
    // Without this, the sink tasks of a restarted worker wait 45 s for their predecessors.
    worker.withSetting("consumer.session.timeout.ms", "10000");
    // The newer group protocol, which is the default from Kafka 5.0 on, refuses that setting.
    worker.withSetting("consumer.group.protocol", "classic");
    // A test ends before the optimizing JIT compiler pays off.
    worker.withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
  }

  private void startConnectors() {
    connectors.forEach((name, config) -> restOf(name).put(name, config));
    connectors.keySet().forEach(name -> restOf(name).awaitRunningOrFailed(name));
  }

  private ConnectRest restOf(String connector) {
    boolean isOnA = connector.equals("orders-reader") || connector.equals("orders-sender");
    return (isOnA ? workerA() : workerB()).rest();
  }

  /** Returns the log of replica 0, 1 or 2 of side a. An application may write and rotate it. */
  public Path log(int replica) {
    return files.log(replica);
  }

  /** Returns the copy of replica 0, 1 or 2 of side b. */
  public Path copy(int replica) {
    return files.copy(replica);
  }

  /** Appends lines to the logs of all three replicas, as a replicated application does. */
  public void append(String... lines) {
    for (int replica = 0; replica < ReplicaFiles.REPLICAS; replica++) {
      appendTo(replica, lines);
    }
  }

  /** Appends lines to the log of only one replica, so that it lags or differs from the others. */
  public void appendTo(int replica, String... lines) {
    files.append(replica, List.of(lines));
  }

  /**
   * Waits until each of the three copies consists of exactly these lines.
   *
   * @throws ConditionTimeoutException if the timeout expires. The message has the first line that
   *     differs in each copy, the states of the tasks, and the last errors of the workers.
   */
  public void awaitCopies(List<String> lines, Duration timeout) {
    sites.requireStarted();
    try {
      await()
          .atMost(timeout)
          .pollDelay(Duration.ZERO)
          .pollInterval(POLL_INTERVAL)
          .pollInSameThread()
          .until(() -> files.differences(lines).isEmpty());
    } catch (ConditionTimeoutException e) {
      String heading = "The copies differ from the expected lines after " + timeout.toSeconds();
      throw new ConditionTimeoutException(
          Diagnosis.section(heading + " s", files.differences(lines)) + "\n" + describe(), e);
    }
  }

  /** Returns the Connect worker of side a, which runs the reader and the sender. */
  public ConnectContainer workerA() {
    return sites.workerA();
  }

  /** Returns the Connect worker of side b, which runs the receiver and the writer. */
  public ConnectContainer workerB() {
    return sites.workerB();
  }

  /** Returns the value of {@code bootstrap.servers} for the test's own Kafka clients. */
  public String getBootstrapServers() {
    return sites.broker().getBootstrapServers();
  }

  /**
   * Cuts the network between the senders and the receivers, without closing their connections. Each
   * worker still reaches Kafka, and the test still reaches all servers.
   */
  public void cutNetwork() {
    sites.linkNetwork().disconnect();
  }

  /** Restores the network after {@link #cutNetwork}. Replication then resumes by itself. */
  public void healNetwork() {
    sites.linkNetwork().connect();
  }

  /** Removes all containers with their data. The logs and their copies remain. */
  @Override
  public void stop() {
    if (relay != null) {
      relay.stop();
      relay = null;
    }
    sites.stop();
  }
}
