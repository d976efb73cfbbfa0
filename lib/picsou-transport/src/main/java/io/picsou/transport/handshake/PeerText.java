package io.picsou.transport.handshake;

import java.util.Locale;

/**
 * Sanitizes text from a peer for the log, by truncating it and escaping line breaks and control
 * characters.
 */
public final class PeerText {
  /** Enough for the value of a setting. */
  static final int VALUE_CHARACTERS = 200;

  /** Enough for the reason of a refusal, which quotes two values. */
  public static final int MESSAGE_CHARACTERS = 800;

  private PeerText() {}

  public static String safe(Object value, int limit) {
    String text = String.valueOf(value);
    StringBuilder safe = new StringBuilder();
    int next = 0;
    while (next < text.length() && safe.length() < limit) {
      int character = text.codePointAt(next);
      next += Character.charCount(character);
      switch (Character.getType(character)) {
        case Character.CONTROL,
            Character.FORMAT,
            Character.SURROGATE,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR ->
            safe.append(String.format(Locale.ROOT, "\\u%04x", character));
        default -> safe.appendCodePoint(character);
      }
    }
    return next < text.length() ? safe + "… (" + text.length() + " characters)" : safe.toString();
  }
}
