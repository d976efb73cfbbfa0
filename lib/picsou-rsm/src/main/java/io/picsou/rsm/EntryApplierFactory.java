package io.picsou.rsm;

import java.io.IOException;
import java.util.Map;

/**
 * Opens a state machine that these connectors do not know, to apply a log to it. Implement it, and
 * name your class in the setting {@code applier.class} of an {@code RsmSinkConnector}. The class
 * needs a public constructor without parameters.
 */
@FunctionalInterface
public interface EntryApplierFactory {
  /**
   * Opens the state machine. A connector may close it and open it again at any time.
   *
   * @param settings the connector's settings that begin with {@code applier.}, without that
   * @param rsm the name of the log to apply; empty while neither {@code rsm.id} nor a record has
   *     told it, and nothing is applied then
   * @throws IllegalArgumentException or Kafka's {@code ConfigException} if a setting is wrong
   * @throws IOException or {@link RsmException} if it cannot be opened
   */
  EntryApplier open(Map<String, String> settings, String rsm)
      throws IOException, InterruptedException;
}
