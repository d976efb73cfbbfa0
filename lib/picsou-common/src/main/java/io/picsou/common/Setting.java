package io.picsou.common;

import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigDef.Width;

/** Builds a key of a {@link ConfigDef} that also records how it may change on a running link. */
public final class Setting {
  /** What it takes to change a setting. */
  public enum Change {
    IN_PLACE,
    HANDOVER,
    REFUSED
  }

  private final ConfigDef def;
  private final String name;
  private final Type type;
  private final Object defaultValue;
  private final Change change;
  private Validator validator;
  private ConfigDef.Recommender recommender;
  private Importance importance;

  @SuppressWarnings("ReferenceEquality") // Kafka marks a missing default by this instance.
  private Setting(ConfigDef def, String name, Type type, Object defaultValue, Change change) {
    this.def = def;
    this.name = name;
    this.type = type;
    this.defaultValue = defaultValue;
    this.change = change;
    importance = defaultValue == ConfigDef.NO_DEFAULT_VALUE ? Importance.HIGH : Importance.MEDIUM;
  }

  /** Begins a setting whose new value needs only a restart of the tasks. */
  public static Setting inPlace(ConfigDef def, String name, Type type, Object defaultValue) {
    return new Setting(def, name, type, defaultValue, Change.IN_PLACE);
  }

  /** Begins a setting whose new value needs a handover to new topics. */
  public static Setting handover(ConfigDef def, String name, Type type, Object defaultValue) {
    return new Setting(def, name, type, defaultValue, Change.HANDOVER);
  }

  /** Begins a setting that only a new copy can change. */
  public static Setting fixed(ConfigDef def, String name, Type type, Object defaultValue) {
    return new Setting(def, name, type, defaultValue, Change.REFUSED);
  }

  public Setting valid(Validator validator) {
    this.validator = validator;
    return this;
  }

  public Setting recommendedBy(ConfigDef.Recommender recommender) {
    this.recommender = recommender;
    return this;
  }

  /** Overrides the default, which is high for a required setting and medium for any other. */
  public Setting importance(Importance importance) {
    this.importance = importance;
    return this;
  }

  /** Adds the setting to its definition, and returns that. */
  public ConfigDef documentedAs(String documentation) {
    ConfigDef plain =
        new ConfigDef()
            .define(
                name,
                type,
                defaultValue,
                validator,
                importance,
                documentation,
                null,
                -1,
                Width.NONE,
                name,
                recommender);
    return def.define(new Key(plain.configKeys().get(name), change, null, -1, Width.NONE, name));
  }

  /** Returns how a key may change; nothing if it is null or was not declared with this class. */
  public static Optional<Change> changeOf(ConfigKey key) {
    return Optional.ofNullable(key instanceof Key declared ? declared.change : null);
  }

  /** Returns a copy of any key that differs only in how forms display it. */
  public static ConfigKey displayed(
      ConfigKey key, String group, int order, Width width, String displayName) {
    return new Key(key, changeOf(key).orElse(null), group, order, width, displayName);
  }

  private static final class Key extends ConfigKey {
    private final Change change;

    Key(ConfigKey key, Change change, String group, int order, Width width, String displayName) {
      super(
          key.name,
          key.type,
          key.defaultValue,
          key.validator,
          key.importance,
          key.documentation,
          group,
          order,
          width,
          displayName,
          key.dependents,
          key.recommender,
          key.internalConfig);
      this.change = change;
    }
  }
}
