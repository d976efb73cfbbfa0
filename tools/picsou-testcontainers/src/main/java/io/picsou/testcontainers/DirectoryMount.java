package io.picsou.testcontainers;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.Volume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.RemoteDockerImage;

/** The bind mount of a {@link FileLink}'s directory. */
final class DirectoryMount {
  /** The directory that the quick start's connectors name. */
  static final String TARGET = "/tmp/picsou";

  private final Path directory;

  /** The probe runs once for each image, so that the workers agree. */
  private final Map<String, Boolean> isSupported = new ConcurrentHashMap<>();

  DirectoryMount(Path directory) {
    this.directory = directory;
  }

  /** Probes only when the worker is created, because the user's customizer may change its image. */
  void addIfSupported(GenericContainer<?> worker) {
    worker.withCreateContainerCmdModifier(create -> {
      if (isSupported.computeIfAbsent(create.getImage(), name -> worksWith(worker.getImage()))) {
        addTo(create.getHostConfig());
      }
    });
  }

  /** Unlike withFileSystemBind, this pulls no helper image. */
  private void addTo(HostConfig host) {
    List<Bind> binds = new ArrayList<>(List.of(host.getBinds()));
    binds.add(new Bind(directory.toString(), new Volume(TARGET), AccessMode.rw, SELContext.shared));
    host.withBinds(binds);
  }

  /** An engine that does not see the directory mounts an empty one, or refuses the container. */
  private boolean worksWith(RemoteDockerImage image) {
    try (GenericContainer<?> probe = new GenericContainer<>(image)) {
      probe.withCreateContainerCmdModifier(create -> addTo(create.getHostConfig()));
      probe.withNetworkMode("none").withCommand("tail", "-f", "/dev/null").start();
      return isVisibleIn(probe);
    } catch (ContainerLaunchException e) {
      // If the mount is not the cause, the start of the worker reports it.
      return false;
    }
  }

  /** Looks for a new file, because the engine may have another directory under the same path. */
  boolean isVisibleIn(GenericContainer<?> container) {
    try {
      Path file = Files.createTempFile(directory, ".probe", "");
      try {
        String script = "if [ -e \"$1\" ]; then echo visible; fi";
        return !shell(container, script, TARGET + "/" + file.getFileName()).isEmpty();
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot probe the mount of " + directory, e);
    }
  }

  /** Runs a script in a container, and returns its output. */
  static String shell(GenericContainer<?> container, String script, String... arguments)
      throws IOException {
    Stream<String> command =
        Stream.concat(Stream.of("sh", "-euc", script, "sh"), Stream.of(arguments));
    try {
      ExecResult result = container.execInContainer(command.toArray(String[]::new));
      if (result.getExitCode() != 0) {
        throw new IOException("A command in the container has failed: " + result);
      }
      return result.getStdout();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }
}
