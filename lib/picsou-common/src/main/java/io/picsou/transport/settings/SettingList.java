package io.picsou.transport.settings;

import java.util.List;
import org.apache.kafka.common.config.ConfigException;

/** Lists in settings, which people write with a comma at the end, or with two in a row. */
public final class SettingList {
  private SettingList() {}

  /**
   * Returns the elements that are not empty. Kafka keeps empty ones, and an empty prefix would
   * match every key.
   *
   * @param key the setting's name, for the error
   * @throws ConfigException if the list has commas only: nobody can tell whether it means all or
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
