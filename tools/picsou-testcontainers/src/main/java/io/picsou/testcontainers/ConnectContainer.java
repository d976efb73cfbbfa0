package io.picsou.testcontainers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.MountableFile;

/**
 * A distributed Kafka Connect worker with plugins, and by default the only member of its group. It
 * needs a {@link BrokerContainer} in the same network. All workers of a JVM share a secret, so a
 * link between them takes <code>picsou.secret=${env:PICSOU_SECRET}</code>.
 */
public final class ConnectContainer extends RestartableContainer<ConnectContainer> {
  /** The default image for workers and brokers. */
  public static final String IMAGE = "apache/kafka:3.7.0";

  static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private static final int PORT = 8083;

  /** The JVM and gRPC must not cache DNS answers, because a restart can change an IP address. */
  private static final String WORKER_OPTIONS =
      "-Xmx512m -Dsun.net.inetaddr.ttl=0 -Dnetworkaddress.cache.ttl=0";

  private final String host;
  private final ContainerLogTail log = new ContainerLogTail();
  private final StringBuilder settings =
      new StringBuilder(Examples.read("compose/worker.properties"));

  /**
   * Describes a worker, which other containers in the network reach as {@code worker-NAME}.
   *
   * @param plugins each is a plugin's zip archive, or the directory that it unpacks to
   */
  public ConnectContainer(String image, Network network, String name, List<Path> plugins) {
    super(image);
    host = "worker-" + name;
    withNetwork(network);
    withNetworkAliases(host);
    withEnv("KAFKA_HEAP_OPTS", WORKER_OPTIONS);
    withEnv(LinkSecret.VARIABLE, LinkSecret.get());
    Examples.copyServerFile("worker.sh", this);
    Examples.copyServerFile("worker.properties", this);
    plugins.forEach(this::addPlugin);
    withCommand("/picsou/worker.sh", name);
    withExposedPorts(PORT);
    withLogConsumer(log);
    waitingFor(new ReadyOrExited(() -> rest().isReady(), START_TIMEOUT));
  }

  /** Overrides a worker setting. The value has the syntax of a properties file. */
  public ConnectContainer withSetting(String key, String value) {
    // The last value of a key wins, and so does the last copy of a file.
    settings.append(key).append('=').append(value).append('\n');
    return withCopyToContainer(Transferable.of(settings.toString()), "/picsou/worker.properties");
  }

  /** Makes the worker a member of the Connect cluster of all workers with this group name. */
  public ConnectContainer withGroup(String group) {
    for (String store : List.of("config", "offset", "status")) {
      withSetting(store + ".storage.topic", group + "-" + store);
    }
    return withSetting("group.id", group);
  }

  private void addPlugin(Path plugin) {
    String name = plugin.getFileName().toString();
    if (name.endsWith(".zip")) {
      withCopyToContainer(new ArchiveContent(plugin), "/plugins/" + name.replace(".zip", ""));
    } else {
      // The image's user does not own the copy, and must be able to read it whatever the umask is.
      withCopyToContainer(MountableFile.forHostPath(plugin, 0755), "/plugins/" + name);
    }
  }

  /** Describes a {@link BrokerContainer}, which other containers reach as {@code kafka:9092}. */
  public static GenericContainer<?> broker(String image, Network network) {
    return new BrokerContainer(image, network);
  }

  /** Starts the worker. If that fails, the exception has the end of its log. */
  @Override
  public void start() {
    Diagnosis.run(super::start, this::describe);
  }

  /**
   * Restarts the worker after {@link #kill}, and waits until its REST API answers. The worker
   * resumes its connectors by itself.
   */
  @Override
  public void restart() {
    super.restart();
    Diagnosis.run(
        () -> new ReadyOrExited(() -> rest().isReady(), START_TIMEOUT).waitUntilReady(this),
        this::describe);
  }

  /** Returns the states of the worker's tasks and its last errors, or else its last output. */
  String describe() {
    if (!isRunning()) {
      return Diagnosis.stopped(host, log);
    }
    return Diagnosis.section("Connectors of " + host, states())
        + Diagnosis.section("Last warnings and errors of " + host, log.errors());
  }

  private List<String> states() {
    try {
      return rest().states();
    } catch (RuntimeException e) {
      return List.of("The REST API does not answer: " + e.getMessage());
    }
  }

  /**
   * Returns a client for the REST API of the running worker. It is valid until the next restart.
   */
  public ConnectRest rest() {
    return new ConnectRest("http://" + getHost() + ":" + getMappedPort(PORT));
  }
}
