package io.picsou.rsm;

import java.io.IOException;
import java.util.Map;

/**
 * The extension point for applying a log to your own state machine. Implement it, and name your
 * class in the setting {@code applier.class} of an {@code RsmSinkConnector}. The class needs a
 * public constructor without parameters.
 */
@FunctionalInterface
public interface EntryApplierFactory {
  /**
   * Opens the state machine. A connector may close it and open it again at any time.
   *
   * @param settings the connector's settings that begin with {@code applier.}, with that prefix
   *     removed
   * @param rsm the name of the log to apply. It is empty until {@code rsm.id} or a record names the
   *     log, and nothing is applied until then
   * @throws IllegalArgumentException or Kafka's {@code ConfigException} if a setting is invalid
   * @throws IOException or {@link RsmException} if the state machine cannot be opened
   */
  EntryApplier open(Map<String, String> settings, String rsm)
      throws IOException, InterruptedException;
}
