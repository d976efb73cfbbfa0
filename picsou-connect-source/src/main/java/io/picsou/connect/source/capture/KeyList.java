package io.picsou.connect.source.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Percent-encodes keys so that they can be pasted into a comma-separated setting, within JSON and a
 * shell's quotes. Stateless.
 */
final class KeyList {
  private static final Pattern SPECIAL = Pattern.compile("[,\"'`$\\\\]");
  private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

  /** A task's failure must fit into a record of the worker's status topic. */
  private static final int MAX_SHOWN_BYTES = 16 << 10;

  private KeyList() {}

  static String encode(ByteString key) {
    return SPECIAL
        .matcher(KeyText.of(key))
        .replaceAll(match -> String.format(Locale.ROOT, "%%%02X", (int) match.group().charAt(0)));
  }

  /** Encodes a key for a message. */
  static String show(ByteString key) {
    return key.size() > MAX_SHOWN_BYTES
        ? encode(key.substring(0, MAX_SHOWN_BYTES)) + "..."
        : encode(key);
  }

  /**
   * Reverses {@link #encode}. Characters that are not encoded stand for their UTF-8 bytes.
   *
   * @throws IllegalArgumentException if a percent sign lacks its two digits
   */
  static ByteString decode(String text) {
    if (BAD_ESCAPE.matcher(text).find()) {
      throw new IllegalArgumentException(
          "two hexadecimal digits must follow each %; write the sign itself as %25");
    }
    String[] parts = text.split("%", -1);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(parts[0].getBytes(UTF_8));
    for (int i = 1; i < parts.length; i++) {
      bytes.write(HexFormat.fromHexDigits(parts[i], 0, 2));
      bytes.writeBytes(parts[i].substring(2).getBytes(UTF_8));
    }
    return ByteString.copyFrom(bytes.toByteArray());
  }

  static String join(Collection<ByteString> keys) {
    return keys.stream().map(KeyList::encode).sorted().distinct().collect(Collectors.joining(","));
  }

  /** Reverses {@link #join}, and leaves out empty keys. */
  static List<ByteString> split(String text) {
    return Arrays.stream(text.split(",", -1))
        .filter(each -> !each.isEmpty())
        .map(KeyList::decode)
        .toList();
  }
}
