package io.picsou.it.docs;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/** Settings that exist under several prefixes, and that docs/configuration.md describes once. */
enum SettingFamily {
  STORES("Key and trust stores", "ssl\\.(keystore\\..+|truststore\\..+|key\\.password)"),
  RETRIES("Timeouts and retries", "(request|unreachable)\\.timeout\\.ms|retry\\.backoff\\..+");

  /** Matches the server that a description names, which differs between the prefixes. */
  private static final Pattern SERVER = Pattern.compile("\\b(etcd|the node|the replica)\\b");

  private final String heading;
  private final String names;

  SettingFamily(String heading, String names) {
    this.heading = heading;
    this.names = names;
  }

  static Optional<SettingFamily> of(ConfigKey key) {
    return Arrays.stream(values()).filter(each -> suffix(key).matches(each.names)).findFirst();
  }

  String heading() {
    return heading;
  }

  /** Returns the row that stands for the whole family among the settings of a connector. */
  SettingRow reference(ConfigKey key) {
    String title = heading.toLowerCase(Locale.ROOT);
    String text =
        "* The settings for [%s](#%s), with the prefix `%s`.\n"
            .formatted(title, title.replace(' ', '-'), prefix(key));
    return new SettingRow(key.group, text);
  }

  /** Returns the row of a member without its prefix, so that equal definitions have equal rows. */
  static String row(ConfigKey key) {
    String description = SERVER.matcher(key.documentation).replaceAll("the server");
    return SettingRow.text(key, suffix(key), description);
  }

  private static String suffix(ConfigKey key) {
    return key.name.substring(prefix(key).length());
  }

  static String prefix(ConfigKey key) {
    return key.name.substring(0, key.name.indexOf('.') + 1);
  }
}
