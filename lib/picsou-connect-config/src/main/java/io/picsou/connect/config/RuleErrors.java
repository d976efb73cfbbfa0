package io.picsou.connect.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;

/**
 * Finds every error that a group's rules have to tell, although they stop at the first one. Each
 * wrong setting is replaced by one that is right for itself, and then the rules are asked again.
 */
final class RuleErrors {
  /** What replaces a wrong value of a setting whose default would not do. */
  private static final Map<String, String> STAND_INS =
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
   * The messages, by the key that each is about.
   *
   * @param invalid keys of the group whose values are wrong by themselves
   */
  static Map<String, String> find(
      SettingsGroup group, Map<String, String> settings, Collection<String> invalid) {
    RuleErrors errors = new RuleErrors(group, settings);
    if (invalid.stream().allMatch(errors::replace)) {
      errors.search();
    }
    return errors.found;
  }

  /** Ends, because each round replaces a setting that no round before has replaced. */
  private void search() {
    ConfigException error = firstError();
    while (error != null) {
      String message = error.getMessage();
      String key = InvalidSettingFinder.of(message, definition.names(), given);
      if (replaced.stream().noneMatch(message::contains)) {
        found.put(key, message);
      }
      if (!replaceFor(key, message)) {
        return;
      }
      error = firstError();
    }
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
   * Prefers a setting that has a default: what replaces a list of replicas would make other
   * settings wrong.
   */
  private boolean replaceFor(String key, String message) {
    List<String> mentioned = definition.names().stream().filter(message::contains).toList();
    List<String> optional =
        mentioned.stream().filter(each -> hasDefault(each) && given.contains(each)).toList();
    return hasDefault(key) && replace(key)
        || optional.stream().filter(this::replace).count() > 0
        || replace(key)
        || mentioned.stream().filter(this::replace).count() > 0;
  }

  private boolean hasDefault(String key) {
    ConfigKey known = definition.configKeys().get(key);
    return known == null || known.hasDefault();
  }

  /** Returns whether the setting has another value now, which is right for itself. */
  private boolean replace(String key) {
    boolean optional = hasDefault(key);
    if (!optional && !STAND_INS.containsKey(key) || !replaced.add(key)) {
      return false;
    }
    if (STAND_INS.containsKey(key)) {
      settings.put(key, STAND_INS.get(key));
    } else {
      settings.remove(key);
    }
    return true;
  }
}
