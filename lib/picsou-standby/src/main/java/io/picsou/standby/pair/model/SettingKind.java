package io.picsou.standby.pair.model;

import io.picsou.common.Setting;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What it takes to change a connector's setting on a running link. The connectors' own settings
 * declare it with {@link Setting}, so only those of Connect are listed here. An entry that ends in
 * {@code *} is a prefix, and the longest entry that matches a setting decides.
 */
public enum SettingKind {
  /** The connector's tasks restart with the new value. */
  IN_PLACE(
      """
      connector.class connector.plugin.version exactly.once.support errors.*
      admin.override.* consumer.override.* producer.override.*
      """),

  /**
   * The membership, the topics or the form of their records changes, so the link needs new topics.
   */
  HANDOVER(
      """
      tasks.max topics topics.regex topic.creation.*
      key.converter* value.converter* header.converter* consumer.override.group.id
      """),

  /** The log, its offsets or its guarantees would be others, so only a new copy can change it. */
  REFUSED(
      """
      admin.override.bootstrap.servers consumer.override.bootstrap.servers
      producer.override.bootstrap.servers
      """);

  private final String entries;

  SettingKind(String entries) {
    this.entries = entries;
  }

  /** Returns the kind of a setting; nothing for one that no pair file can contain. */
  public static Optional<SettingKind> of(String setting) {
    for (ConnectorType type : ConnectorType.values()) {
      Optional<SettingKind> declared = declaredBy(type, setting);
      if (declared.isPresent()) {
        return declared;
      }
    }
    return Arrays.stream(values())
        .filter(kind -> kind.longestMatch(setting) > 0)
        .max(Comparator.comparingInt(kind -> kind.longestMatch(setting)));
  }

  static Optional<SettingKind> declaredBy(ConnectorType type, String setting) {
    return Setting.changeOf(type.key(setting)).map(change -> valueOf(change.name()));
  }

  List<String> entries() {
    return List.of(entries.strip().split("\\s+"));
  }

  private int longestMatch(String setting) {
    return entries().stream()
        .filter(each ->
            each.endsWith("*")
                ? setting.startsWith(each.substring(0, each.length() - 1))
                : setting.equals(each))
        .mapToInt(String::length)
        .max()
        .orElse(0);
  }
}
