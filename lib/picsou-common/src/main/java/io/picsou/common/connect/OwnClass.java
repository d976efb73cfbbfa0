package io.picsou.common.connect;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;

/**
 * A setting that names a class provided by the user. That class receives all settings with the same
 * prefix, such as {@code reader.*} for {@code reader.class}.
 *
 * @param key the setting's name, {@link #READER} or {@link #APPLIER}
 * @param type the interface that the class must implement
 * @param purpose what the class does, for the setting's description
 */
public record OwnClass<T>(String key, Class<T> type, String purpose) {
  public static final String READER = "reader.class";
  public static final String APPLIER = "applier.class";

  private static final String SUFFIX = "class";

  /** Returns a group that contains only this setting. */
  public SettingsGroup group() {
    return new SettingsGroup(
        "Your own state machine",
        new ConfigDef()
            .define(
                key,
                ConfigDef.Type.CLASS,
                ConfigDef.NO_DEFAULT_VALUE,
                ConfigDef.LambdaValidator.with(this::check, () -> "a " + type.getSimpleName()),
                Importance.HIGH,
                ("Your class that %s. It must implement %s, and gets all settings with the prefix"
                        + " '%s'. Put its jar into this plugin's directory.")
                    .formatted(purpose, type.getName(), prefix())));
  }

  private void check(String name, Object value) {
    if (!(value instanceof Class<?> named)) {
      // Kafka itself reports the missing value.
      return;
    }
    if (!type.isAssignableFrom(named)) {
      throw new ConfigException(name, named.getName(), "it does not implement " + type.getName());
    }
    try {
      if (!Modifier.isAbstract(named.getModifiers())
          && Modifier.isPublic(named.getModifiers())
          && Modifier.isPublic(named.getDeclaredConstructor().getModifiers())) {
        return;
      }
    } catch (NoSuchMethodException e) {
      // Reported below.
    }
    throw new ConfigException(
        name,
        named.getName(),
        "it has to be a public class with a public constructor without parameters");
  }

  /** Creates an instance of the user's class. */
  public T newInstance(AbstractConfig config) {
    return config.getConfiguredInstance(key, type);
  }

  /** Returns the settings for the user's class, with the prefix removed. */
  public Map<String, String> settings(AbstractConfig config) {
    Map<String, String> own = new HashMap<>();
    config
        .originalsWithPrefix(prefix())
        .forEach((name, value) -> own.put(name, String.valueOf(value)));
    own.remove(SUFFIX);
    return own;
  }

  private String prefix() {
    return prefix(key);
  }

  private static String prefix(String key) {
    return key.substring(0, key.length() - SUFFIX.length());
  }

  /**
   * Returns true if a setting is meant for the user's class, so that the connector cannot validate
   * it.
   *
   * @param defined the names of all settings that the connector defines
   */
  public static boolean takes(Set<String> defined, String setting) {
    return Set.of(READER, APPLIER).stream()
        .anyMatch(key -> defined.contains(key) && setting.startsWith(prefix(key)));
  }
}
