package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Volume;
import io.picsou.testcontainers.ConnectContainer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.images.builder.Transferable;

/**
 * The network and the files of one test class that uses containers. It writes each container's
 * output to {@code NAME.log} in the work directory. It also labels the containers, so that the next
 * run of the class can remove those that a killed run left. Not thread-safe.
 */
final class ContainerFixture implements AutoCloseable {
  static final String KAFKA_IMAGE =
      System.getenv().getOrDefault("KAFKA_IMAGE", ConnectContainer.IMAGE);

  /** The path of {@link #sharedDirectory} inside the containers. */
  static final String SHARED = "/shared/";

  private static final String LABEL = "io.picsou.it";

  private final Path work;
  private final Map<String, String> labels;
  private final Network network;

  ContainerFixture(Class<?> test) throws IOException {
    work = TestFiles.workDirectory(test);
    labels = Map.of(LABEL, work.toString());
    removeLeftovers();
    network = Network.builder().createNetworkCmdModifier(cmd -> cmd.withLabels(labels)).build();
    // The containers may run as another user than the test.
    Files.createDirectory(sharedDirectory());
    Files.setPosixFilePermissions(sharedDirectory(), PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  Network network() {
    return network;
  }

  /** Returns a directory that all containers have mounted at {@link #SHARED}. */
  Path sharedDirectory() {
    return work.resolve("shared");
  }

  /** Collects the files of a release as {@code make dist} does, and returns their directory. */
  Path buildRelease() throws IOException, InterruptedException {
    Path release = work.resolve("release");
    Path script = TestFiles.examples().resolveSibling("scripts/dist.sh");
    Path output = work.resolve("dist.log");
    Process process =
        new ProcessBuilder(script.toString(), release.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("dist.sh has ended").isTrue();
    assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    return release;
  }

  /** Prepares a container that has not been started yet. */
  void customize(GenericContainer<?> container) {
    Path log = work.resolve(name(container) + ".log");
    // In such short runs, the optimizing JIT compiler costs more than it gains.
    container.withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    // withFileSystemBind would pull a helper image, to probe whether mounts work.
    Bind shared = new Bind(sharedDirectory().toString(), new Volume(SHARED));
    container.withCreateContainerCmdModifier(create -> create.getHostConfig().withBinds(shared));
    container.withLabels(labels).withLogConsumer(frame -> append(log, frame));
  }

  /** Returns the host name that a container was given last. */
  static String name(GenericContainer<?> container) {
    List<String> aliases = container.getNetworkAliases();
    return aliases.get(aliases.size() - 1);
  }

  /** Overrides settings in a container's copy of a properties file from examples/compose. */
  static void override(GenericContainer<?> container, String file, Map<String, String> settings) {
    StringBuilder text = new StringBuilder();
    try {
      text.append(Files.readString(TestFiles.examples().resolve("compose").resolve(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // In a properties file, the last value of a key wins.
    settings.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    container.withCopyToContainer(Transferable.of(text.toString()), "/picsou/" + file);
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

  private void removeLeftovers() {
    DockerClient docker = DockerClientFactory.lazyClient();
    for (Container left :
        docker.listContainersCmd().withShowAll(true).withLabelFilter(labels).exec()) {
      docker.removeContainerCmd(left.getId()).withForce(true).withRemoveVolumes(true).exec();
    }
    for (var left :
        docker.listNetworksCmd().withFilter("label", List.of(LABEL + "=" + work)).exec()) {
      docker.removeNetworkCmd(left.getId()).exec();
    }
  }

  @Override
  public void close() {
    network.close();
  }
}
