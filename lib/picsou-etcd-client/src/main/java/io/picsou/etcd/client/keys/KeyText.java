package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Escapes keys into a single word of ASCII. Percent signs, spaces and all bytes that are not
 * visible ASCII become {@code %XX}. Stateless.
 */
public final class KeyText {
  private static final int FIRST_VISIBLE = '!';
  private static final int LAST_VISIBLE = '~';
  private static final int HEX = 16;
  private static final int EXAMPLES = 5;

  private KeyText() {}

  public static String of(ByteString key) {
    StringBuilder text = new StringBuilder(key.size());
    for (byte each : key) {
      if (each == '%' || each < FIRST_VISIBLE || each > LAST_VISIBLE) {
        text.append(String.format(Locale.ROOT, "%%%02X", each));
      } else {
        text.append((char) each);
      }
    }
    return text.toString();
  }

  /** Returns the first few keys, for error messages. */
  public static String someOf(Collection<ByteString> keys) {
    return keys.stream().limit(EXAMPLES).map(KeyText::of).collect(Collectors.joining(", "));
  }

  /**
   * Reverses {@link #of}.
   *
   * @throws IllegalArgumentException if {@link #of} cannot have produced the text
   */
  public static ByteString parse(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) != '%') {
        bytes.write(text.charAt(i));
      } else if (i + 2 < text.length()) {
        bytes.write(Integer.parseInt(text.substring(i + 1, i + 3), HEX));
        i += 2;
      }
    }
    ByteString key = ByteString.copyFrom(bytes.toByteArray());
    if (!of(key).equals(text)) {
      throw new IllegalArgumentException("'" + text + "' is not a key in the checkpoint's format");
    }
    return key;
  }
}
