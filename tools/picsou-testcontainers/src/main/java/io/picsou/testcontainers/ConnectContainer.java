package io.picsou.testcontainers;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.MountableFile;

/**
 * A Kafka Connect worker with plugins, in a group of its own. It needs a {@link #broker} in the
 * same network.
 */
public final class ConnectContainer extends GenericContainer<ConnectContainer> {
  /** The public image, for workers and brokers. */
  public static final String IMAGE = "apache/kafka:3.7.0";

  private static final int PORT = 8083;
  private static final int EXECUTABLE = 0755;
  private static final Duration START = Duration.ofMinutes(3);

  /**
   * Describes a worker, which others in the network reach as {@code worker-NAME}.
   *
   * @param plugins unpacked plugin archives, a directory each
   */
  public ConnectContainer(String image, Network network, String name, List<Path> plugins) {
    super(image);
    withNetwork(network);
    withNetworkAliases("worker-" + name);
    withEnv("KAFKA_HEAP_OPTS", "-Xmx512m");
    copyExample(this, "worker.sh");
    copyExample(this, "worker.properties");
    for (Path plugin : plugins) {
      withCopyToContainer(MountableFile.forHostPath(plugin), "/plugins/" + plugin.getFileName());
    }
    withCommand("/picsou/worker.sh", name);
    withExposedPorts(PORT);
    waitingFor(Wait.forHttp("/connectors").forPort(PORT).withStartupTimeout(START));
  }

  /** Describes a single Kafka broker, which others in the network reach as {@code kafka:9092}. */
  public static GenericContainer<?> broker(String image, Network network) {
    GenericContainer<?> broker =
        new GenericContainer<>(image)
            .withNetwork(network)
            .withNetworkAliases("kafka")
            .withEnv("KAFKA_HEAP_OPTS", "-Xmx512m")
            .withCommand("/picsou/broker.sh")
            .waitingFor(
                Wait.forLogMessage(".*Kafka Server started.*", 1).withStartupTimeout(START));
    copyExample(broker, "broker.sh");
    copyExample(broker, "broker.properties");
    return broker;
  }

  private static void copyExample(GenericContainer<?> container, String file) {
    Transferable content = Transferable.of(example("compose/" + file), EXECUTABLE);
    container.withCopyToContainer(content, "/picsou/" + file);
  }

  /** A file of the project's examples. */
  static byte[] example(String path) {
    try (InputStream in = ConnectContainer.class.getResourceAsStream(path)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Its REST interface, once it runs. */
  public ConnectRest rest() {
    return new ConnectRest("http://" + getHost() + ":" + getMappedPort(PORT));
  }
}
