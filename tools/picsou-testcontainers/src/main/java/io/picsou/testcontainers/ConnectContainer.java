package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.MountableFile;

/**
 * A distributed Kafka Connect worker with plugins, and by default the only member of its group. It
 * needs a {@link #broker} in the same network.
 */
public final class ConnectContainer extends RestartableContainer<ConnectContainer> {
  /** The default image for workers and brokers. */
  public static final String IMAGE = "apache/kafka:3.7.0";

  private static final int PORT = 8083;
  private static final int EXECUTABLE = 0755;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  /** The JVM and gRPC must not cache DNS answers, because a restart can change an IP address. */
  private static final String WORKER_OPTIONS =
      "-Xmx512m -Dsun.net.inetaddr.ttl=0 -Dnetworkaddress.cache.ttl=0";

  private final StringBuilder settings =
      new StringBuilder(Examples.read("compose/worker.properties"));

  /**
   * Describes a worker, which other containers in the network reach as {@code worker-NAME}.
   *
   * @param plugins each is a plugin's zip archive, or the directory that it unpacks to
   */
  public ConnectContainer(String image, Network network, String name, List<Path> plugins) {
    super(image);
    withNetwork(network);
    withNetworkAliases("worker-" + name);
    withEnv("KAFKA_HEAP_OPTS", WORKER_OPTIONS);
    copyExample(this, "worker.sh");
    copyExample(this, "worker.properties");
    plugins.forEach(this::addPlugin);
    withCommand("/picsou/worker.sh", name);
    withExposedPorts(PORT);
    waitingFor(Wait.forHttp("/connectors").forPort(PORT).withStartupTimeout(START_TIMEOUT));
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
      withCopyToContainer(MountableFile.forHostPath(plugin), "/plugins/" + name);
    }
  }

  /** Describes a single Kafka broker, which other containers reach as {@code kafka:9092}. */
  public static GenericContainer<?> broker(String image, Network network) {
    GenericContainer<?> broker =
        new GenericContainer<>(image)
            .withNetwork(network)
            .withNetworkAliases("kafka")
            .withEnv("KAFKA_HEAP_OPTS", "-Xmx512m")
            .withCommand("/picsou/broker.sh")
            .waitingFor(
                Wait.forLogMessage(".*Kafka Server started.*", 1)
                    .withStartupTimeout(START_TIMEOUT));
    copyExample(broker, "broker.sh");
    copyExample(broker, "broker.properties");
    return broker;
  }

  private static void copyExample(GenericContainer<?> container, String file) {
    Transferable content = Transferable.of(Examples.read("compose/" + file), EXECUTABLE);
    container.withCopyToContainer(content, "/picsou/" + file);
  }

  /**
   * Restarts the worker after {@link #kill}, and waits until its REST API answers. The worker
   * resumes its connectors by itself.
   */
  @Override
  public void restart() {
    super.restart();
    await("the restarted worker is ready").atMost(START_TIMEOUT).until(rest()::isReady);
  }

  /**
   * Returns a client for the REST API of the running worker. It is valid until the next restart.
   */
  public ConnectRest rest() {
    return new ConnectRest("http://" + getHost() + ":" + getMappedPort(PORT));
  }
}
