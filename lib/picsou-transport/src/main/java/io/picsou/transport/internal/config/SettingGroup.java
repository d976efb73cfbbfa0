package io.picsou.transport.internal.config;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;

/** Defines the settings of one group, in the order in which forms and docs show them. */
final class SettingGroup {
  private static final int MAX_WAIT_MS = 3_600_000;

  private final ConfigDef definition;
  private final String name;
  private int order;

  SettingGroup(ConfigDef definition, String name) {
    this.definition = definition;
    this.name = name;
  }

  void required(String key, Type type, String displayName, String doc) {
    Validator notEmpty =
        type == Type.LIST ? SettingGroup::requireItems : new ConfigDef.NonEmptyString();
    definition.define(
        key,
        type,
        ConfigDef.NO_DEFAULT_VALUE,
        notEmpty,
        Importance.HIGH,
        doc,
        name,
        ++order,
        type == Type.LIST ? Width.LONG : Width.MEDIUM,
        displayName);
  }

  void add(String key, Type type, Object defaultValue, Validator validator, String doc) {
    boolean required = defaultValue == ConfigDef.NO_DEFAULT_VALUE;
    definition.define(
        key,
        type,
        defaultValue,
        validator,
        required ? Importance.HIGH : Importance.MEDIUM,
        doc,
        name,
        ++order,
        Width.SHORT,
        displayName(key));
  }

  void bytes(String key, long defaultValue, long min, String doc) {
    add(key, Type.LONG, defaultValue, atLeast(min), doc);
  }

  void millis(String key, long defaultValue, long min, String doc) {
    add(key, Type.LONG, defaultValue, between(min, MAX_WAIT_MS), doc);
  }

  /** Defines an optional stake, whose default is derived from other settings. */
  void stake(String key, String doc) {
    add(key, Type.LONG, null, optional(atLeast(0)), doc);
  }

  <E extends Enum<E>> void choice(String key, E defaultValue, String doc) {
    String[] names =
        Arrays.stream(defaultValue.getDeclaringClass().getEnumConstants())
            .map(SettingGroup::lower)
            .toArray(String[]::new);
    Validator validator = ConfigDef.CaseInsensitiveValidString.in(names);
    add(key, Type.STRING, lower(defaultValue), validator, doc);
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /** Derives a display name, such as "Send window bytes" from {@code picsou.send.window.bytes}. */
  private static String displayName(String key) {
    String words = key.substring("picsou.".length()).replace('.', ' ');
    return Character.toUpperCase(words.charAt(0)) + words.substring(1);
  }

  private static void requireItems(String key, Object value) {
    if (value instanceof List<?> list && list.isEmpty()) {
      throw new ConfigException(key, value, "must list at least one replica");
    }
  }

  static Validator optional(Validator validator) {
    return new Validator() {
      @Override
      public void ensureValid(String key, Object value) {
        if (value != null) {
          validator.ensureValid(key, value);
        }
      }

      @Override
      public String toString() {
        return validator.toString();
      }
    };
  }
}
