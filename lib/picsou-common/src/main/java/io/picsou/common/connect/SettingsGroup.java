package io.picsou.common.connect;

import java.util.function.Consumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Related settings, with the rules that apply to them together.
 *
 * @param name the group's title, for keys whose definition has no group
 * @param definition the keys
 * @param rules checks that the validators of single keys cannot express. They throw a {@link
 *     org.apache.kafka.common.config.ConfigException} that names the offending key. Their argument
 *     contains all original settings, and each key of this group has passed its own validator
 */
public record SettingsGroup(String name, ConfigDef definition, Consumer<AbstractConfig> rules) {
  /** A group whose keys need no rules beyond their own. */
  public SettingsGroup(String name, ConfigDef definition) {
    this(name, definition, config -> {});
  }
}
