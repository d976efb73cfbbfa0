package io.picsou.rsm;

import java.io.IOException;
import java.util.Map;

/**
 * The extension point for reading the log of your own state machine. Implement it, and name your
 * class in the setting {@code reader.class} of an {@code RsmSourceConnector}. The class needs a
 * public constructor without parameters.
 */
@FunctionalInterface
public interface LogReaderFactory {
  /**
   * Opens the log of one replica. The call is repeated if it throws a retriable {@link
   * RsmException}. Several readers of one log may be open at once, at different positions.
   *
   * @param settings the connector's settings that begin with {@code reader.}, with that prefix
   *     removed
   * @param after the position after which to resume
   * @throws IllegalArgumentException or Kafka's {@code ConfigException} if a setting is invalid
   * @throws IOException or {@link RsmException} if the log cannot be opened
   */
  CommittedLogReader open(Map<String, String> settings, LogPosition after)
      throws IOException, InterruptedException;
}
