package io.picsou.standby.failover;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.picsou.standby.failover.RescueFile.Entry;
import io.picsou.standby.failover.RescueFile.Kind;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Parses one line of a rescue file, which a person may have edited. Errors never quote the line,
 * because values may be secret. Stateless.
 */
final class RescueLine {
  private static final String FORMS = "expected 'KIND put KEY VALUE' or 'KIND delete KEY'";

  /** Includes no-break spaces, byte order marks, and the end-of-file character of DOS. */
  private static final CharMatcher SPACE =
      CharMatcher.whitespace().or(CharMatcher.anyOf("\ufeff\u001a"));

  /** Characters that nobody can see in an editor, and so nobody means to store. */
  private static final CharMatcher INVISIBLE =
      CharMatcher.javaIsoControl().or(CharMatcher.anyOf("\u00ad\u200b\u200e\u200f\u2060"));

  /** What a decoder makes of bytes that are not valid in its encoding. */
  private static final char UNDECODABLE = '\ufffd';

  /** Only a lone number sign starts a comment after an entry, because values may start with one. */
  private static final String COMMENT = "#";

  private RescueLine() {}

  /** Returns the words of a line, or none if it is blank or a comment. */
  static List<String> words(String line) {
    List<String> words = Splitter.on(SPACE).omitEmptyStrings().splitToList(line);
    return !words.isEmpty() && words.get(0).startsWith(COMMENT) ? List.of() : words;
  }

  /** Returns whether the words are those of a fixed line, apart from case and a comment. */
  static boolean matches(List<String> words, String fixedLine) {
    int comment = words.indexOf(COMMENT);
    return String.join(" ", comment < 0 ? words : words.subList(0, comment))
        .equalsIgnoreCase(fixedLine);
  }

  /**
   * Parses the words of an entry.
   *
   * @throws IllegalArgumentException if they are not an entry
   */
  static Entry entry(List<String> words) {
    boolean put = words.size() > 2 && words.get(1).equalsIgnoreCase("put");
    if (!put && !(words.size() > 2 && words.get(1).equalsIgnoreCase("delete"))) {
      throw new IllegalArgumentException(FORMS + "; a comment starts with #");
    }
    int length = put ? 4 : 3;
    if (words.size() > length && !words.get(length).equals(COMMENT)) {
      throw new IllegalArgumentException(
          FORMS + ", but the line has more words; write a space in a key or value as %20");
    }
    ByteString value = null;
    if (put) {
      value = words.size() < length ? ByteString.EMPTY : bytes("value", words.get(3));
    }
    return new Entry(kind(words.get(0)), bytes("key", words.get(2)), value);
  }

  private static Kind kind(String word) {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.name().equalsIgnoreCase(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("the first word must be diverged, leased or superseded"));
  }

  /** Decodes {@code %XX} escapes, and encodes all other characters as UTF-8. */
  private static ByteString bytes(String what, String word) {
    if (word.indexOf(UNDECODABLE) >= 0) {
      throw new IllegalArgumentException(
          "the %s is not valid UTF-8; save the file as UTF-8, or write its bytes as %%XX"
              .formatted(what));
    }
    int invisible = INVISIBLE.indexIn(word);
    if (invisible >= 0) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the %s has the invisible character U+%04X; delete it, or write its bytes as %%XX",
              what,
              (int) word.charAt(invisible)));
    }
    ByteString text = ByteString.copyFromUtf8(word);
    ByteString.Output bytes = ByteString.newOutput(text.size());
    int i = 0;
    while (i < text.size()) {
      if (text.byteAt(i) != '%') {
        bytes.write(text.byteAt(i));
        i++;
      } else if (isHexDigit(text, i + 1) && isHexDigit(text, i + 2)) {
        bytes.write(HexFormat.fromHexDigits(text.substring(i + 1, i + 3).toStringUtf8()));
        i += 3;
      } else {
        throw new IllegalArgumentException(
            "the %s has a %% without two hexadecimal digits; write a percent sign as %%25"
                .formatted(what));
      }
    }
    return bytes.toByteString();
  }

  private static boolean isHexDigit(ByteString text, int index) {
    return index < text.size() && HexFormat.isHexDigit(text.byteAt(index) & 0xff);
  }
}
