package io.picsou.connect.config;

import java.util.Comparator;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the key that caused a ConfigException, which names it only in its message. */
final class InvalidSettingFinder {
  /** The wording of ConfigException's standard message. */
  private static final Pattern STANDARD = Pattern.compile("for configuration ([\\w.]+\\w)");

  private InvalidSettingFinder() {}

  /**
   * Returns the key from the standard wording. For any other message, it returns the first key that
   * is mentioned, or else the first key that is defined.
   */
  static String of(String message, Set<String> defined, Set<String> given) {
    Matcher standard = STANDARD.matcher(message);
    if (standard.find()) {
      return standard.group(1);
    }
    Comparator<String> order = Comparator.comparingInt(message::indexOf);
    return Stream.concat(defined.stream(), given.stream())
        .filter(message::contains)
        .min(order.thenComparing(Comparator.comparingInt(String::length).reversed()))
        .orElseGet(() -> defined.iterator().next());
  }
}
