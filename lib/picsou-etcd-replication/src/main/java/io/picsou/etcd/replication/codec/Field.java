package io.picsou.etcd.replication.codec;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The value of one field that a {@link FieldReader} has read. Each conversion throws an {@link
 * IllegalArgumentException} if the text has another form.
 *
 * <p>Some stored values decide what an entry contains. A conversion must therefore never begin to
 * accept a text that replicas of earlier releases ignore, or their entries would differ.
 */
public record Field(String text) {
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
  private static final Pattern SIGNED = Pattern.compile("-?[0-9]{1,18}");
  private static final Pattern ANY_DIGITS = Pattern.compile("-?\\p{Nd}{1,19}");
  private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{8}");
  private static final Pattern VISIBLE = Pattern.compile("[!-~]+");

  /** Returns a number that is not negative. */
  public long number() {
    return Long.parseLong(matching(NUMBER));
  }

  public long signed() {
    return Long.parseLong(matching(SIGNED));
  }

  /** Returns a number that is not negative, and fits into an int. */
  public int count() {
    return Integer.parseInt(matching(NUMBER));
  }

  /**
   * Returns a number within limits, whose digits may be of any script. In a locale such as Persian,
   * releases up to 1.9.0 have stored snapshot markers with the digits of that locale.
   */
  public long inAnyDigits(long min, long max) {
    long number = Long.parseLong(matching(ANY_DIGITS));
    FieldReader.require(min <= number && number <= max, "a number is out of range");
    return number;
  }

  /** Returns an unsigned hexadecimal number. */
  public long id() {
    return Long.parseUnsignedLong(idText(), 16);
  }

  public String idText() {
    return matching(ID);
  }

  /** Returns eight hexadecimal digits. */
  public String digest() {
    return matching(DIGEST);
  }

  public int checksum() {
    return HexFormat.fromHexDigits(digest());
  }

  /** Returns a text of visible ASCII characters that is not empty. */
  public String visible() {
    return matching(VISIBLE);
  }

  /** Returns the bytes that the text escapes. */
  public ByteString key() {
    return KeyText.parse(text);
  }

  public <E extends Enum<E>> E constant(Class<E> type) {
    return Arrays.stream(type.getEnumConstants())
        .filter(each -> FieldWriter.nameOf(each).equals(text))
        .findFirst()
        .orElseThrow(this::malformed);
  }

  /** Returns the parts of a value such as {@code 2:9f03c1d2}, which must have exactly that many. */
  public List<Field> parts(int count) {
    List<Field> parts = Arrays.stream(text.split(":", -1)).map(Field::new).toList();
    if (parts.size() != count) {
      throw malformed();
    }
    return parts;
  }

  private String matching(Pattern form) {
    if (!form.matcher(text).matches()) {
      throw malformed();
    }
    return text;
  }

  private IllegalArgumentException malformed() {
    return new IllegalArgumentException("a field has the invalid value '" + text + "'");
  }
}
