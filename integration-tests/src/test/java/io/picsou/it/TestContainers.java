package io.picsou.it;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Container;
import io.picsou.testcontainers.ConnectContainer;
import io.picsou.testcontainers.EtcdContainers;
import io.picsou.testcontainers.EtcdLink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.OutputFrame;

/**
 * What the build's container tests do differently from users': images that may be local ones,
 * output in files, and labels, by which a run removes what a killed one left behind. Not
 * thread-safe.
 */
final class TestContainers implements AutoCloseable {
  private static final Map<String, String> LABEL =
      Map.of("io.picsou.it", Path.of("").toAbsolutePath().toString());

  private final Path directory;
  private final Network network;

  /**
   * @param directory where the output of the containers goes, as {@code NAME.log}
   */
  TestContainers(Path directory) {
    this.directory = directory;
    removeLeftovers();
    network = Network.builder().createNetworkCmdModifier(cmd -> cmd.withLabels(LABEL)).build();
  }

  /** Prepares a link to be started. */
  EtcdLink prepare(EtcdLink link) {
    return link.withImages(
            image("ETCD_IMAGE", EtcdContainers.IMAGE), image("KAFKA_IMAGE", ConnectContainer.IMAGE))
        .withNetwork(network)
        .withChanges(this::change);
  }

  private static String image(String variable, String otherwise) {
    return System.getenv().getOrDefault(variable, otherwise);
  }

  private void change(GenericContainer<?> container) {
    List<String> names = container.getNetworkAliases();
    Path log = directory.resolve(names.get(names.size() - 1) + ".log");
    // Thorough compilation costs such short lives more than it gains.
    container.withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    container.withLabels(LABEL).withLogConsumer(frame -> append(log, frame));
  }

  private static synchronized void append(Path log, OutputFrame frame) {
    if (frame.getBytes() == null) {
      return;
    }
    try {
      Files.write(log, frame.getBytes(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void removeLeftovers() {
    DockerClient docker = DockerClientFactory.lazyClient();
    for (Container left :
        docker.listContainersCmd().withShowAll(true).withLabelFilter(LABEL).exec()) {
      docker.removeContainerCmd(left.getId()).withForce(true).withRemoveVolumes(true).exec();
    }
    String label = LABEL.entrySet().iterator().next().toString();
    for (var left : docker.listNetworksCmd().withFilter("label", List.of(label)).exec()) {
      docker.removeNetworkCmd(left.getId()).exec();
    }
  }

  @Override
  public void close() {
    network.close();
  }
}
