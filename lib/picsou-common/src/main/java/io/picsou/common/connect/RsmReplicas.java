package io.picsou.common.connect;

import io.picsou.common.Setting;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The setting with which one file or RSM connector runs all replicas of its cluster. */
public final class RsmReplicas {
  public static final String SETTING = "rsm.replicas";

  private static final String PLACEHOLDER = "{replica}";
  private static final String PATH = "file.path";

  private RsmReplicas() {}

  /** Returns the setting of a source, which needs a task and a partition for each replica. */
  public static SettingsGroup source() {
    return group(config -> {
      if (isSet(config)) {
        ReplicaTasks.requireEnough(config, SETTING, count(config));
      }
    });
  }

  /** Returns the setting of a sink, whose replicas must not write the same file. */
  public static SettingsGroup sink() {
    return group(config -> {
      String path = RecordSettings.text(config, PATH);
      if (count(config) > 1 && !path.isEmpty() && !path.contains(PLACEHOLDER)) {
        throw new ConfigException(
            PATH,
            path,
            "with %s=%s, each replica needs a file of its own: add %s to the path"
                .formatted(SETTING, count(config), PLACEHOLDER));
      }
    });
  }

  private static SettingsGroup group(Consumer<AbstractConfig> rules) {
    ConfigDef.Range range = ConfigDef.Range.atLeast(1);
    ConfigDef definition =
        Setting.fixed(new ConfigDef(), SETTING, ConfigDef.Type.INT, null)
            .valid(
                ConfigDef.LambdaValidator.with(
                    (key, value) -> range.ensureValid(key, value == null ? 1 : value),
                    range::toString))
            .importance(ConfigDef.Importance.HIGH)
            .documentedAs(
                "Number of replicas that the connector runs. Replica i uses partition i of the"
                    + " topic, and {replica} stands for i in file.path, file.rotated.* and the settings of your"
                    + " reader or applier. If empty, the connector is one replica, and {replica}"
                    + " has no special meaning.");
    return new SettingsGroup("Replicas", definition, rules);
  }

  /** Returns whether the connector has the setting. */
  public static boolean isSet(AbstractConfig config) {
    return config.values().get(SETTING) != null;
  }

  /** Returns the number of replicas, which is 1 without the setting. */
  public static int count(AbstractConfig config) {
    return isSet(config) ? config.getInt(SETTING) : 1;
  }

  /** Returns the settings of one replica, with its number in place of the placeholder. */
  public static Map<String, String> resolve(Map<String, String> settings, int replica) {
    if (Objects.toString(settings.get(SETTING), "").isBlank()) {
      return settings;
    }
    Map<String, String> own = new HashMap<>(settings);
    own.remove(SETTING);
    own.replaceAll((key, value) ->
        value != null && takesPlaceholder(key)
            ? value.replace(PLACEHOLDER, Integer.toString(replica))
            : value);
    return own;
  }

  private static boolean takesPlaceholder(String key) {
    return key.equals(PATH)
        || key.startsWith("file.rotated.")
        || key.startsWith("reader.")
        || key.startsWith("applier.");
  }
}
