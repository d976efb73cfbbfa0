package io.picsou.it.docs;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/**
 * One row of a table in docs/configuration.md.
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
    String text =
        "| `%s` | %s | %s | %s |\n"
            .formatted(key.name, values(key), defaultValue(key), cell(key.documentation));
    return new SettingRow(key.group, text);
  }

  /** Describes the values that the setting accepts. */
  static String values(ConfigKey key) {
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
      case STRING, CLASS -> "text";
      case BOOLEAN -> "`true`, `false`";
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
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  private static String cell(String text) {
    return text.replace("|", "\\|").replace('\n', ' ');
  }
}
