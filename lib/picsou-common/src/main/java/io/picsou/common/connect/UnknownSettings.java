package io.picsou.common.connect;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds undefined settings that have one of Picsou's prefixes or resemble a known setting. Other
 * keys may belong to a newer worker or to a hosting platform. Connect ignores undefined settings,
 * so a misspelt key would silently leave the default in effect.
 */
public final class UnknownSettings {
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

  /** The settings that Connect defines, and those that are added for tasks. */
  private static final Set<String> CONNECT_SETTINGS =
      Set.of(
          "name",
          "connector.class",
          "connector.plugin.version",
          "tasks.max",
          "tasks.max.enforce",
          "task.class",
          "task.embedded",
          "task.frames",
          "task.replica",
          "topics",
          "topics.regex",
          "key.converter",
          "value.converter",
          "header.converter",
          "config.action.reload",
          "config.providers",
          "transforms",
          "predicates",
          "errors.retry.timeout",
          "errors.retry.delay.max.ms",
          "errors.tolerance",
          "errors.log.enable",
          "errors.log.include.messages",
          "errors.deadletterqueue.topic.name",
          "errors.deadletterqueue.topic.replication.factor",
          "errors.deadletterqueue.context.headers.enable",
          "exactly.once.support",
          "transaction.boundary",
          "transaction.boundary.interval.ms",
          "offsets.storage.topic");

  /** The prefixes of the settings that Connect passes on to plugins and clients. */
  private static final List<String> CONNECT_PREFIXES =
      List.of(
          "topic.creation.",
          "key.converter.",
          "value.converter.",
          "header.converter.",
          "transforms.",
          "predicates.",
          "config.providers.",
          "producer.override.",
          "consumer.override.",
          "admin.override.");

  private static final Pattern TLS =
      Pattern.compile("\\b(ssl|tls|keystore|truststore)\\b|^security\\.protocol$");

  /** A stricter limit outside Picsou's prefixes, where others may define similar keys. */
  private static final int MAX_FOREIGN_TYPOS = 2;

  /** A key counts as a misspelling if at most a third of its characters differ. */
  private static final int CHARACTERS_PER_TYPO = 3;

  private UnknownSettings() {}

  /** Returns a message for each unknown key. */
  static Map<String, String> find(Set<String> defined, Collection<String> given) {
    Map<String, String> found = new TreeMap<>();
    for (String key : given) {
      if (defined.contains(key) || isOfConnect(key) || OwnClass.takes(defined, key)) {
        continue;
      }
      String meant = meant(defined, normalized(key));
      String tls = tlsPrefix(defined, key);
      if (tls != null) {
        found.put(
            key,
            "Unknown setting %s: it does not turn on TLS. This connector's TLS settings begin with %s"
                .formatted(key, tls));
      } else if (meant != null || hasPicsouPrefix(key)) {
        found.put(
            key,
            "Unknown setting %s: this connector has no such setting; %s"
                .formatted(key, meant == null ? "remove it." : "did you mean " + meant + "?"));
      }
    }
    return found;
  }

  /** Returns the prefix of a connector's own TLS settings if a key looks like one, or else null. */
  private static String tlsPrefix(Set<String> defined, String key) {
    if (hasPicsouPrefix(key) || !TLS.matcher(normalized(key)).find()) {
      return null;
    }
    return Stream.of("picsou.ssl.", "etcd.ssl.", "algorand.ssl.")
        .filter(prefix -> defined.stream().anyMatch(each -> each.startsWith(prefix)))
        .findFirst()
        .orElse(null);
  }

  /** Returns whether a key differs from a setting only by a slip of the keyboard. */
  static boolean isTypoOf(String key, String setting) {
    return distance(key, setting) <= MAX_FOREIGN_TYPOS;
  }

  private static String normalized(String key) {
    return key.toLowerCase(Locale.ROOT).replaceAll("[-_]", ".");
  }

  static boolean hasPicsouPrefix(String key) {
    return PICSOU_PREFIXES.stream().anyMatch(key::startsWith);
  }

  private static boolean isOfConnect(String key) {
    // Picsou's commands accept all of errors.*, and validate before they start a connector.
    return CONNECT_SETTINGS.contains(key)
        || key.startsWith("errors.")
        || CONNECT_PREFIXES.stream().anyMatch(key::startsWith);
  }

  /** Returns the setting of which a key is a misspelling, or null if there is none. */
  public static String meant(Set<String> defined, String key) {
    int typos = key.length() / CHARACTERS_PER_TYPO;
    int foreignTypos = Math.min(typos, MAX_FOREIGN_TYPOS);
    String own = nearest(defined, key);
    if (distance(key, own) <= (hasPicsouPrefix(key) ? typos : foreignTypos)) {
      return own;
    }
    Set<String> ofConnect = new TreeSet<>(CONNECT_SETTINGS);
    for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', dot + 1)) {
      String rest = key.substring(dot + 1);
      CONNECT_PREFIXES.forEach(prefix -> ofConnect.add(prefix + rest));
    }
    String nearest = nearest(ofConnect, key);
    if (distance(key, nearest) <= foreignTypos) {
      return nearest;
    }
    // The key may lack the first or the last word of a setting, or have one more at its end.
    // One more at its start is the namespace of someone else.
    return defined.stream()
        .filter(each -> isPartOf(key, each) || (each.contains(".") && key.startsWith(each + ".")))
        .findFirst()
        .orElse(null);
  }

  private static boolean isPartOf(String part, String whole) {
    return part.contains(".") && (whole.startsWith(part + ".") || whole.endsWith("." + part));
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
