package io.picsou.runner;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * One connector's settings, as in a file for Connect's standalone mode.
 *
 * @param origin where the settings came from, for error messages
 * @param settings never null
 */
public record ConnectorFile(String origin, Map<String, String> settings) {
  static final String NAME = "name";
  static final String CONNECTOR_CLASS = "connector.class";
  static final String TOPICS = "topics";

  public ConnectorFile {
    settings = Map.copyOf(settings);
  }

  /**
   * Reads a properties file, in UTF-8 or with a byte-order mark.
   *
   * @throws InvalidConfigurationException if it cannot be read
   */
  public static ConnectorFile read(Path file) {
    return of(file, TextFile.properties(file));
  }

  /**
   * Like {@link #read}, but it also reads the JSON of Connect's standalone mode. A file is JSON if
   * its text begins with a brace, or its name ends in {@code .json}.
   */
  public static ConnectorFile readPropertiesOrJson(Path file) {
    String text = TextFile.read(file);
    return TextFile.isJson(file, text)
        ? new ConnectorFile(file.toString(), ConnectorJson.settings(file, text))
        : of(file, TextFile.properties(file, text));
  }

  private static ConnectorFile of(Path file, Properties properties) {
    Map<String, String> settings = new TreeMap<>();
    properties
        .stringPropertyNames()
        .forEach(k -> settings.put(k, properties.getProperty(k).trim()));
    return new ConnectorFile(file.toString(), settings);
  }

  String name() {
    return settings.get(NAME);
  }

  String connectorClass() {
    return settings.get(CONNECTOR_CLASS);
  }

  /** Omits the settings, which may contain passwords and private keys. */
  @Override
  public String toString() {
    return origin;
  }
}
