package io.picsou.it.docs;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/**
 * One item of a list in docs/configuration.md.
 *
 * @param group the heading under which the row appears
 * @param text the row in Markdown
 */
record SettingRow(String group, String text) {
  static final Comparator<ConfigKey> ORDER = Comparator.comparingInt(key -> key.orderInGroup);

  /**
   * Matches how a validator prints a choice, such as {@code (case insensitive) [DURABLE, MEMORY]}.
   */
  private static final Pattern CHOICE =
      Pattern.compile("(?:\\(.*\\) )?\\[([\\w-]+(?:, [\\w-]+)*)]");

  /** Matches how a validator prints a range, such as {@code [1,...]} or {@code [0,...,100]}. */
  private static final Pattern RANGE = Pattern.compile("\\[(-?\\d+),\\.\\.\\.(?:,(-?\\d+))?]");

  static SettingRow of(ConfigKey key) {
    return new SettingRow(key.group, text(key, key.name, key.documentation));
  }

  /** Returns the row of a setting under the given name and description. */
  static String text(ConfigKey key, String name, String description) {
    String facts =
        Stream.of(values(key), defaultValue(key))
            .filter(fact -> !fact.isEmpty())
            .collect(Collectors.joining("; "));
    return "* `%s`%s: %s\n"
        .formatted(name, facts.isEmpty() ? "" : " (" + facts + ")", markdown(description));
  }

  /** Describes the values that the setting accepts, or returns "" if it accepts any text. */
  private static String values(ConfigKey key) {
    String validator = String.valueOf(key.validator);
    Matcher choice = CHOICE.matcher(validator);
    if (choice.matches()) {
      return Arrays.stream(choice.group(1).toLowerCase(Locale.ROOT).split(", "))
          .sorted()
          .collect(Collectors.joining("`, `", "`", "`"));
    }
    Matcher range = RANGE.matcher(validator);
    if (range.matches()) {
      return range.group(2) == null
          ? "from " + range.group(1)
          : range.group(1) + " to " + range.group(2);
    }
    return switch (key.type) {
      case STRING, CLASS -> "";
      case BOOLEAN -> "boolean";
      case SHORT, INT, LONG, DOUBLE -> "number";
      case LIST -> "list";
      case PASSWORD -> "password";
    };
  }

  private static String defaultValue(ConfigKey key) {
    if (!key.hasDefault()) {
      return "**required**";
    }
    Object value = key.defaultValue;
    String text =
        value instanceof List<?> list
            ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
            : String.valueOf(value == null || key.type == ConfigDef.Type.PASSWORD ? "" : value);
    return text.isEmpty() ? "" : "default `" + text + "`";
  }

  private static String markdown(String text) {
    return text.replace("*", "\\*").replace('\n', ' ');
  }
}
