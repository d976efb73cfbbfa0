package io.picsou.core.entry;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;

/**
 * Defines how an entry is stored in a Connect record, between a source and a sink connector. The
 * record's key and value are the entry's key and payload as bytes. Everything else is in string
 * headers. Some values are encoded, because Connect's simple header converter parses strings that
 * look like numbers, dates or lists. Stateless and thread-safe.
 */
public final class EntryHeaders {
  /** The entry's sequence in decimal. Every record must have it, or {@link #FRAME}. */
  public static final String SEQUENCE = "picsou.seq";

  /**
   * On a record that packs several entries: the last one's sequence in decimal. The value is the
   * bytes of a {@link Frame}, and there is no key.
   */
  public static final String FRAME = "picsou.frame";

  /** The id of the replicated state machine that committed the entry. */
  public static final String RSM = "picsou.rsm";

  /**
   * The same ID, {@link #toText encoded}. It is added if a header converter might parse the plain
   * ID as another type.
   */
  public static final String RSM_ENCODED = "picsou.rsm.encoded";

  /**
   * On the first record after a gap in this replica's copy of the log: the sequence number of the
   * last entry before the gap. Only {@link Entry#isStart snapshot starts} may have it, except on
   * links that do not resend, and on the first entry of a trimmed log. It is not a header of the
   * entry itself, because each replica has different gaps.
   */
  public static final String GAP = "picsou.gap";

  /** Prefix of the entry's own headers; their values are {@link #toText encoded}. */
  public static final String OWN = "picsou.header.";

  private static final char TEXT_PREFIX = 'x';

  /** Matches IDs that every header converter returns unchanged. */
  private static final String PLAIN_ID = "(?!(true|false|null)$)[a-zA-Z][a-zA-Z0-9._-]*";

  private EntryHeaders() {}

  /**
   * Returns the headers that identify a replicated state machine, by name. The plain {@link #RSM}
   * header is always included, for readers that do not know the encoded one.
   */
  public static Map<String, String> rsm(String id) {
    return id.matches(PLAIN_ID)
        ? Map.of(RSM, id)
        : Map.of(RSM, id, RSM_ENCODED, toText(id.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * The id in a header {@link #RSM_ENCODED}.
   *
   * @throws IllegalArgumentException if the text is not such an id
   */
  public static String idFromText(String text) {
    byte[] bytes = fromText(text);
    if (bytes == null) {
      throw new IllegalArgumentException("header value '" + text + "' is not an id");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /**
   * A header value as text: "x" and hexadecimal digits, or "x-" for null. The prefix keeps
   * Connect's simple header converter from parsing the text as a number.
   */
  public static String toText(byte[] value) {
    return value == null ? TEXT_PREFIX + "-" : TEXT_PREFIX + HexFormat.of().formatHex(value);
  }

  /**
   * The reverse of {@link #toText}.
   *
   * @throws IllegalArgumentException if the text is not such a value
   */
  public static byte[] fromText(String text) {
    if (text.isEmpty() || text.charAt(0) != TEXT_PREFIX) {
      throw new IllegalArgumentException("header value '" + text + "' does not start with x");
    }
    return text.equals(TEXT_PREFIX + "-") ? null : HexFormat.of().parseHex(text, 1, text.length());
  }
}
