package io.picsou.common.connect;

import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Width;

/** Derives the width and display name of a key whose definition has none. */
final class KeyDisplay {
  private KeyDisplay() {}

  static Width width(ConfigKey key) {
    if (key.width != null && key.width != Width.NONE) {
      return key.width;
    }
    return switch (key.type) {
      case BOOLEAN, SHORT, INT, LONG, DOUBLE -> Width.SHORT;
      case STRING, PASSWORD, CLASS -> Width.MEDIUM;
      case LIST -> Width.LONG;
    };
  }

  /** For example, {@code etcd.request.timeout.ms} becomes "Request timeout (ms)". */
  static String name(ConfigKey key) {
    if (key.displayName != null && !key.displayName.equals(key.name)) {
      return key.displayName;
    }
    String words = key.name.substring(key.name.indexOf('.') + 1).replace('.', ' ');
    String text = words.replaceFirst(" (ms|bytes)$", " ($1)");
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }
}
