package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;

/** The files of the project's examples directory that the build copies into this library. */
final class Examples {
  private static final int EXECUTABLE = 0755;

  /** A connector's definition, as the REST API of Connect takes it. */
  record Connector(String name, Map<String, String> config) {}

  private Examples() {}

  static Connector connector(String path) {
    try {
      return new ObjectMapper().readValue(read(path), Connector.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives a container a script or a configuration of docker-compose.yml, below /picsou. */
  static void copyServerFile(String file, GenericContainer<?> container) {
    Transferable content = Transferable.of(read("compose/" + file), EXECUTABLE);
    container.withCopyToContainer(content, "/picsou/" + file);
  }

  /**
   * Returns the text of a file, given its path below the examples directory. The file must be among
   * the resources that this module's POM includes.
   */
  static String read(String path) {
    try (InputStream in = Examples.class.getResourceAsStream(path)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
