package io.picsou.common.connect;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;

/**
 * Finds all violations of a group's rules, although the rules throw at the first one. It replaces
 * each invalid setting with a valid placeholder, and then runs the rules again.
 */
final class RuleErrors {
  /** Valid values for settings that have no usable default. */
  private static final Map<String, String> PLACEHOLDERS =
      Map.of(
          "picsou.link.id", "link",
          "picsou.replica.id", "0",
          "picsou.sending.cluster", "sending",
          "picsou.sending.replicas", "0",
          "picsou.receiving.cluster", "receiving",
          "picsou.receiving.replicas", "0@localhost:1",
          "etcd.endpoints", "localhost:1",
          "file.path", "log",
          "rsm.id", "rsm",
          "topic", "topic");

  /** The wording of ConfigException's standard message. */
  private static final Pattern STANDARD = Pattern.compile("for configuration ([\\w.]+\\w)");

  private final SettingsGroup group;
  private final ConfigDef definition;
  private final Set<String> given;
  private final Map<String, String> settings;
  private final Set<String> replaced = new HashSet<>();
  private final Map<String, String> found = new LinkedHashMap<>();

  private RuleErrors(SettingsGroup group, Map<String, String> settings) {
    this.group = group;
    this.definition = group.definition();
    this.given = settings.keySet();
    this.settings = new HashMap<>(settings);
  }

  /**
   * Returns the error messages by key.
   *
   * @param invalid the group's keys that have already failed their own validators
   */
  static Map<String, String> find(
      SettingsGroup group, Map<String, String> settings, Collection<String> invalid) {
    RuleErrors errors = new RuleErrors(group, settings);
    if (invalid.stream().allMatch(errors::replace)) {
      errors.search();
    }
    return errors.found;
  }

  /** Terminates, because each iteration replaces a setting that was not replaced before. */
  private void search() {
    ConfigException error = firstError();
    while (error != null) {
      String message = error.getMessage();
      String key = keyOf(message);
      if (replaced.stream().noneMatch(message::contains)) {
        found.put(key, message);
      }
      if (!replaceFor(key, message)) {
        return;
      }
      error = firstError();
    }
  }

  /**
   * Returns the key that a ConfigException names, which it does only in its message. Without the
   * standard wording, that is the first key that is mentioned, or else the first that is defined.
   */
  private String keyOf(String message) {
    Matcher standard = STANDARD.matcher(message);
    if (standard.find()) {
      return standard.group(1);
    }
    Comparator<String> order = Comparator.comparingInt(message::indexOf);
    return Stream.concat(definition.names().stream(), given.stream())
        .filter(message::contains)
        .min(order.thenComparing(Comparator.comparingInt(String::length).reversed()))
        .orElseGet(() -> definition.names().iterator().next());
  }

  private ConfigException firstError() {
    try {
      group.rules().accept(new AbstractConfig(definition, settings, false));
      return null;
    } catch (ConfigException e) {
      return e;
    }
  }

  /**
   * Replaces the settings that may have caused an error, and returns false if none is left. It
   * prefers settings with a default, because a placeholder for a replica list would make other
   * settings invalid.
   */
  private boolean replaceFor(String key, String message) {
    List<String> mentioned = definition.names().stream().filter(message::contains).toList();
    List<String> optional =
        mentioned.stream().filter(each -> hasDefault(each) && given.contains(each)).toList();
    if (hasDefault(key) && replace(key)) {
      return true;
    }
    return replaceAll(optional) || replace(key) || replaceAll(mentioned);
  }

  /** Replaces each of the settings, and returns true if any has changed. */
  private boolean replaceAll(List<String> keys) {
    boolean changed = false;
    for (String key : keys) {
      changed |= replace(key);
    }
    return changed;
  }

  private boolean hasDefault(String key) {
    ConfigKey known = definition.configKeys().get(key);
    return known == null || known.hasDefault();
  }

  /**
   * Gives a setting its placeholder or default. Returns false if it has neither, or was already
   * replaced.
   */
  private boolean replace(String key) {
    boolean replaceable = hasDefault(key) || PLACEHOLDERS.containsKey(key);
    if (!replaceable || !replaced.add(key)) {
      return false;
    }
    if (PLACEHOLDERS.containsKey(key)) {
      settings.put(key, PLACEHOLDERS.get(key));
    } else {
      settings.remove(key);
    }
    return true;
  }
}
