package io.picsou.common;

import java.util.List;
import org.apache.kafka.common.config.ConfigException;

/** Cleans up list settings that have a trailing comma, or two commas in a row. */
public final class SettingList {
  private SettingList() {}

  /**
   * Returns the non-empty elements. Kafka keeps empty ones, and an empty prefix would match every
   * key.
   *
   * @param key the name of the setting, for the error message
   * @throws ConfigException if the list has only commas, because it could mean either everything or
   *     nothing
   */
  public static List<String> items(String key, List<String> elements) {
    List<String> items = elements.stream().map(String::strip).filter(e -> !e.isEmpty()).toList();
    if (items.isEmpty() && !elements.isEmpty()) {
      throw new ConfigException(
          key, String.join(",", elements), "lists nothing between its commas; remove them");
    }
    return items;
  }
}
