package io.picsou.bench.embedded;

import java.nio.file.Path;
import java.util.Map;

/**
 * One connector's settings.
 *
 * @param origin where they came from, for messages
 * @param settings never null
 * @deprecated use {@link io.picsou.runner.ConnectorFile}
 */
@Deprecated
public record ConnectorFile(String origin, Map<String, String> settings) {
  public ConnectorFile {
    settings = Map.copyOf(settings);
  }

  /**
   * Reads a properties file.
   *
   * @throws InvalidConfigurationException if it cannot be read
   */
  public static ConnectorFile read(Path file) {
    try {
      io.picsou.runner.ConnectorFile read = io.picsou.runner.ConnectorFile.read(file);
      return new ConnectorFile(read.origin(), read.settings());
    } catch (io.picsou.runner.InvalidConfigurationException e) {
      throw InvalidConfigurationException.of(e);
    }
  }

  io.picsou.runner.ConnectorFile successor() {
    return new io.picsou.runner.ConnectorFile(origin, settings);
  }
}
