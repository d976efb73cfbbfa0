package io.picsou.standby.pair.check;

import java.util.Locale;

/**
 * One result of a check, in one line.
 *
 * @param text what was found, and the remedy
 */
public record Finding(Level level, String text) {
  public enum Level {
    /** Replication cannot work. */
    ERROR,
    /** It can start, but something is probably not as intended. */
    WARNING,
    /** The check cannot see this. */
    UNKNOWN,
    OK
  }

  public Finding {
    text = text.replaceAll("\\s*\\R\\s*", " ");
  }

  static Finding error(String text) {
    return new Finding(Level.ERROR, text);
  }

  static Finding warning(String text) {
    return new Finding(Level.WARNING, text);
  }

  static Finding unknown(String text) {
    return new Finding(Level.UNKNOWN, text);
  }

  static Finding ok(String text) {
    return new Finding(Level.OK, text);
  }

  public boolean isError() {
    return level == Level.ERROR;
  }

  @Override
  public String toString() {
    return level.name().toLowerCase(Locale.ROOT) + ": " + text;
  }
}
