package io.picsou.standby.pair.check;

import io.picsou.standby.pair.model.PairSide;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records in a connector's settings which defaults its Kafka cluster has rejected, so that later
 * commands do not set them again. The plugins ignore the setting.
 */
final class RejectedDefaults {
  /** Its value lists the names of the settings, in alphabetical order and separated by commas. */
  static final String SETTING = "command.rejected.defaults";

  private RejectedDefaults() {}

  static Set<String> of(Map<String, String> settings) {
    return new TreeSet<>(PairSide.items(settings.getOrDefault(SETTING, "")));
  }

  /** Removes defaults from a connector's settings, and records that. */
  static void remove(Collection<String> keys, Map<String, String> settings) {
    Set<String> all = of(settings);
    if (all.addAll(keys)) {
      settings.put(SETTING, String.join(",", all));
    }
    settings.keySet().removeAll(all);
  }
}
