package io.picsou.common.connect;

import io.picsou.common.Setting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.ConfigValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All settings of one kind of connector. It is stricter than Connect: an undefined key with one of
 * Picsou's prefixes is an error. Any other unknown key is accepted, with a warning if it resembles
 * a setting, except as {@link #refusingTyposOf} says. Forms send unused fields as null or as empty
 * text, so such a value counts as absent wherever it has no meaning of its own. Immutable and
 * thread-safe.
 */
public final class ConnectorSettings {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorSettings.class);

  /** The keys at which rules report errors, and that every worker defines. */
  private static final Set<String> WORKER_KEYS =
      Set.of(
          "tasks.max",
          "topics",
          "topics.regex",
          "errors.tolerance",
          ConverterSettings.KEY,
          ConverterSettings.VALUE);

  private final List<SettingsGroup> groups;
  private final List<String> guarded;
  private final List<SettingsGroup> validationOnly;
  private final ConfigDef definition = new ConfigDef();

  private ConnectorSettings(
      List<SettingsGroup> groups, List<String> guarded, List<SettingsGroup> validationOnly) {
    this.validationOnly = validationOnly;
    this.guarded = guarded;
    this.groups = groups;
    groups.forEach(this::addAll);
  }

  /** Combines groups, which are displayed in this order. They must not share a key. */
  public static ConnectorSettings of(SettingsGroup... groups) {
    return new ConnectorSettings(List.of(groups), List.of(), List.of());
  }

  /**
   * Returns settings whose validation fails if one of these names is given only with a typo. It is
   * for those whose default would write other records than the user has asked for. An existing
   * connector still starts.
   */
  public ConnectorSettings refusingTyposOf(String... names) {
    return new ConnectorSettings(groups, List.of(names), validationOnly);
  }

  /**
   * Returns settings whose validation also applies the rules of this group, once its keys have
   * passed all other rules. An existing connector still starts.
   */
  public ConnectorSettings alsoValidating(SettingsGroup group) {
    return new ConnectorSettings(groups, guarded, List.of(group));
  }

  /** Returns all keys. Missing groups, orders, widths and display names are filled in. */
  public ConfigDef definition() {
    return definition;
  }

  /**
   * Parses and checks settings. The originals of the result lack those that count as absent.
   *
   * @throws ConfigException naming the key that is wrong, missing or unknown
   */
  public AbstractConfig parse(Map<String, String> given) {
    Map<String, String> settings = withoutUnused(given);
    Map<String, String> unknown = UnknownSettings.find(definition.names(), settings.keySet());
    if (unknown.keySet().stream().anyMatch(UnknownSettings::hasPicsouPrefix)) {
      throw new ConfigException(String.join(" ", unknown.values()));
    }
    unknown.values().forEach(message -> LOG.warn("{} It is ignored.", message));
    AbstractConfig config = new AbstractConfig(definition, settings, false);
    groups.forEach(group -> group.rules().accept(config));
    return config;
  }

  /** Validates settings, and reports all errors that can be determined, each at its key. */
  public Config validate(Map<String, String> given) {
    Map<String, String> settings = withoutUnused(given);
    if (RecordSettings.toleratesErrors(settings)) {
      settings.put(RecordSettings.TOLERANCE, "all");
    }
    Map<String, ConfigValue> values = new LinkedHashMap<>();
    definition
        .validate(settings)
        .forEach(value -> values.put(value.name(), withoutDuplicateError(value)));
    for (SettingsGroup group : groups) {
      RuleErrors.find(group, settings, invalid(group, values))
          .forEach(
              (key, message) -> value(values, settings, reportedAt(key)).addErrorMessage(message));
    }
    for (SettingsGroup group : validationOnly) {
      if (invalid(group, values).isEmpty()) {
        RuleErrors.find(group, settings, List.of())
            .forEach((key, message) -> values.get(key).addErrorMessage(message));
      }
    }
    if (RecordSettings.carriesEntries(definition)) {
      ConverterSettings.findUnnamed(settings)
          .forEach((key, message) -> value(values, settings, key).addErrorMessage(message));
    }
    settings.forEach((key, value) -> refuseUnresolvedSecret(values.get(key), value));
    Map<String, String> unknown = UnknownSettings.find(definition.names(), settings.keySet());
    unknown
        .keySet()
        .removeIf(key -> !UnknownSettings.hasPicsouPrefix(key) && !isGuardedTypo(key, settings));
    // The worker only counts errors at defined keys, so these are reported at the most similar one.
    unknown.forEach((key, message) ->
        values.get(UnknownSettings.nearest(definition.names(), key)).addErrorMessage(message));
    return new Config(new ArrayList<>(values.values()));
  }

  private boolean isGuardedTypo(String key, Map<String, String> settings) {
    return guarded.stream()
        .anyMatch(name -> !settings.containsKey(name) && UnknownSettings.isTypoOf(key, name));
  }

  private Map<String, String> withoutUnused(Map<String, String> given) {
    Map<String, String> settings = new LinkedHashMap<>(given);
    settings.entrySet().removeIf(each -> isUnused(each.getKey(), each.getValue()));
    return settings;
  }

  private boolean isUnused(String name, String value) {
    ConfigKey key = definition.configKeys().get(name);
    if (value == null || !value.isBlank() || key == null || !key.hasDefault()) {
      return value == null;
    }
    try {
      Object parsed = ConfigDef.parseType(name, value, key.type);
      if (key.validator != null) {
        key.validator.ensureValid(name, parsed);
      }
      return false;
    } catch (ConfigException e) {
      return true;
    }
  }

  /** Returns a key that has a definition, because some UIs fail at an error without one. */
  private String reportedAt(String key) {
    if (definition.names().contains(key) || WORKER_KEYS.contains(key)) {
      return key;
    }
    return key.startsWith("topic.creation.") && definition.names().contains(RecordSettings.TOPIC)
        ? RecordSettings.TOPIC
        : UnknownSettings.nearest(definition.names(), key);
  }

  /**
   * A worker leaves a reference unresolved if it lacks the config provider, or the provider lacks
   * the key.
   */
  private void refuseUnresolvedSecret(ConfigValue defined, String value) {
    ConfigKey key = defined == null ? null : definition.configKeys().get(defined.name());
    if (key != null
        && key.type == ConfigDef.Type.PASSWORD
        && value != null
        && ConfigTransformer.DEFAULT_PATTERN.matcher(value).matches()) {
      defined.addErrorMessage(
          "The reference to a config provider was not resolved. Add the provider to"
              + " config.providers of each worker, and check that it has this key.");
    }
  }

  /** Kafka validates a missing or unparsable value again as null. This drops that second error. */
  private static ConfigValue withoutDuplicateError(ConfigValue value) {
    List<String> messages = value.errorMessages();
    if (messages.size() > 1) {
      messages.removeIf(message -> message.startsWith("Invalid value null for"));
    }
    return value;
  }

  private static List<String> invalid(SettingsGroup group, Map<String, ConfigValue> values) {
    return group.definition().names().stream()
        .filter(name -> !values.get(name).errorMessages().isEmpty())
        .toList();
  }

  /** Returns the value at which to report an error, and adds one for a key that Connect defines. */
  private static ConfigValue value(
      Map<String, ConfigValue> values, Map<String, String> settings, String key) {
    return values.computeIfAbsent(
        key,
        name ->
            new ConfigValue(
                name,
                RecordSettings.parsed(name, settings.get(name)),
                new ArrayList<>(),
                new ArrayList<>()));
  }

  private void addAll(SettingsGroup group) {
    int order = 0;
    for (ConfigKey key : group.definition().configKeys().values()) {
      definition.define(
          Setting.displayed(
              key,
              key.group == null ? group.name() : key.group,
              key.group == null ? ++order : key.orderInGroup,
              KeyDisplay.width(key),
              KeyDisplay.name(key)));
    }
  }
}
