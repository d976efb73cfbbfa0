package io.picsou.connect.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds undefined settings that have one of Picsou's prefixes. Connect ignores undefined settings,
 * so a misspelt key would silently leave the default in effect.
 */
final class UnknownSettings {
  /** The prefixes of the settings of all Picsou connectors. */
  private static final List<String> PICSOU_PREFIXES =
      List.of(
          "picsou.",
          "etcd.",
          "file.",
          "algorand.",
          "resilientdb.",
          "reader.",
          "applier.",
          "rsm.",
          "topic.",
          "poll.");

  /** Connect's own settings that also match one of those prefixes. */
  private static final List<String> CONNECT_PREFIXES = List.of("topic.creation.");

  /** A key counts as a misspelling if at most a third of its characters differ. */
  private static final int CHARACTERS_PER_TYPO = 3;

  private UnknownSettings() {}

  /** Returns an error message for each unknown key. */
  static Map<String, String> find(Set<String> defined, Collection<String> given) {
    Map<String, String> found = new TreeMap<>();
    for (String key : given) {
      if (hasPicsouPrefix(key) && !defined.contains(key) && !OwnClass.takes(defined, key)) {
        found.put(key, message(key, nearest(defined, key)));
      }
    }
    return found;
  }

  private static boolean hasPicsouPrefix(String key) {
    return PICSOU_PREFIXES.stream().anyMatch(key::startsWith)
        && CONNECT_PREFIXES.stream().noneMatch(key::startsWith);
  }

  private static String message(String key, String nearest) {
    boolean likely = distance(key, nearest) <= key.length() / CHARACTERS_PER_TYPO;
    return "Unknown setting "
        + key
        + ": this connector has no such setting; "
        + (likely ? "did you mean " + nearest + "?" : "remove it.");
  }

  /** Returns the defined key with the smallest edit distance. */
  static String nearest(Set<String> defined, String key) {
    return defined.stream().min(Comparator.comparingInt(each -> distance(each, key))).orElseThrow();
  }

  /** Levenshtein's edit distance, row by row. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
