package io.picsou.rsm;

import java.io.IOException;
import java.util.Map;

/**
 * Opens the log of a state machine that these connectors do not know. Implement it, and name your
 * class in the setting {@code reader.class} of an {@code RsmSourceConnector}. The class needs a
 * public constructor without parameters.
 */
@FunctionalInterface
public interface LogReaderFactory {
  /**
   * Opens a log at one replica. A server need not be there yet: connecting is better done in {@link
   * CommittedLogReader#read}, which may take its time and be repeated.
   *
   * @param settings the connector's settings that begin with {@code reader.}, without that
   * @param after where to go on
   * @throws IllegalArgumentException or Kafka's {@code ConfigException} if a setting is wrong
   * @throws IOException or {@link RsmException} if the log cannot be opened
   */
  CommittedLogReader open(Map<String, String> settings, LogPosition after)
      throws IOException, InterruptedException;
}
