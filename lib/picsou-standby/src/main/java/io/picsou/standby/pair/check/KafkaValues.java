package io.picsou.standby.pair.check;

import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Reads and prints the values of Kafka's settings. */
final class KafkaValues {
  private KafkaValues() {}

  /** Parses a number as Kafka does. It may be absent, or a reference that only workers resolve. */
  static long number(Map<String, String> settings, String key, long otherwise) {
    try {
      return ConfigDef.parseType(key, settings.get(key), ConfigDef.Type.LONG) instanceof Long value
          ? value
          : otherwise;
    } catch (ConfigException e) {
      return otherwise;
    }
  }

  /** Lists settings, which must not be secret, for a message. */
  static String describe(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(Object::toString)
        .sorted()
        .collect(Collectors.joining(" and "));
  }
}
