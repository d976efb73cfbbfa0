package io.picsou.connect.config;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;

/**
 * A setting that names a class of the user's own, which then has settings of its own: all that
 * begin as the setting's name does.
 *
 * @param key the setting's name, {@link #READER} or {@link #APPLIER}
 * @param type what the class has to implement
 * @param task what the class does, for people
 */
public record OwnClass<T>(String key, Class<T> type, String task) {
  public static final String READER = "reader.class";
  public static final String APPLIER = "applier.class";

  private static final String SUFFIX = "class";

  /** The setting, as a group. */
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
                ("Your class that %s: a %s. It gets all settings that begin with %s. Put its jar"
                        + " into this plugin's directory.")
                    .formatted(task, type.getName(), prefix())));
  }

  private void check(String name, Object value) {
    if (!(value instanceof Class<?> named)) {
      // Kafka says that the value is missing.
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
      // Said below.
    }
    throw new ConfigException(
        name,
        named.getName(),
        "it has to be a public class with a public constructor without parameters");
  }

  /** Makes an object of the class. */
  public T make(AbstractConfig config) {
    return config.getConfiguredInstance(key, type);
  }

  /** The settings of the class, without what their names begin with. */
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
   * Whether a setting belongs to a class that the connector loads, so that the connector cannot
   * know it.
   *
   * @param defined the names of all settings that the connector defines
   */
  public static boolean takes(Set<String> defined, String setting) {
    return Set.of(READER, APPLIER).stream()
        .anyMatch(key -> defined.contains(key) && setting.startsWith(prefix(key)));
  }
}
