package io.picsou.etcd.replication.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads a value that Picsou stores in etcd, word by word. Such a value is a version, followed by
 * words that are separated by single spaces. Most words are fields of the form {@code name=value}:
 *
 * <pre>
 *   v1 keys=5d0c1f3a base=1 restore=snapshot connector=source-0 shared
 * </pre>
 *
 * <p>A format is a function that reads the words in their order. A value with a missing, misplaced
 * or further word is refused with an {@link IllegalArgumentException}. Not thread-safe.
 */
public final class FieldReader {
  private final ByteString value;

  /** The value with one character for each byte. */
  private final String text;

  /** The index of the next word. It exceeds the length once the last word has been read. */
  private int position;

  private FieldReader(ByteString value) {
    this.value = value;
    this.text = value.toString(ISO_8859_1);
  }

  /**
   * Reads a whole value of version 1.
   *
   * @throws IllegalArgumentException if the value does not have the format
   */
  public static <T> T parse(ByteString value, Function<FieldReader, T> format) {
    return parse(value, 1, format);
  }

  private static <T> T parse(ByteString value, int version, Function<FieldReader, T> format) {
    FieldReader fields = new FieldReader(value);
    require(fields.flag("v" + version), "it is not a value of version " + version);
    T result = format.apply(fields);
    require(!fields.hasNext(), "it has an unknown field");
    return result;
  }

  /** Like {@link #parse}, but returns nothing if the value does not have the format. */
  public static <T> Optional<T> find(ByteString value, Function<FieldReader, T> format) {
    return find(value, 1, format);
  }

  /** Returns nothing also if the format returns null. */
  public static <T> Optional<T> find(
      ByteString value, int version, Function<FieldReader, T> format) {
    try {
      return Optional.ofNullable(parse(value, version, format));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  public static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }

  public boolean hasNext() {
    return position <= text.length();
  }

  /** Returns whether the next word is the field of that name. */
  public boolean hasNext(String name) {
    return text.startsWith(name + "=", position);
  }

  /** Reads a word that has no name. */
  public Field next() {
    require(hasNext(), "a field is missing");
    int start = position;
    position = endOfWord() + 1;
    return new Field(value.substring(start, position - 1).toStringUtf8());
  }

  /** Reads the next word, which must be the field of that name. */
  public Field next(String name) {
    skipName(name);
    return next();
  }

  /** Reads the next word only if it is the given one, and returns whether it was. */
  public boolean flag(String word) {
    boolean isSet = text.startsWith(word, position) && endOfWord() == position + word.length();
    if (isSet) {
      next();
    }
    return isSet;
  }

  /** Reads all further bytes, which may contain spaces. */
  public ByteString rest() {
    require(hasNext(), "a field is missing");
    ByteString rest = value.substring(position);
    position = text.length() + 1;
    return rest;
  }

  /** Reads a last field, whose bytes are not escaped. */
  public ByteString rest(String name) {
    skipName(name);
    return rest();
  }

  /** Reads all further words, for a format that ignores their order and those it does not know. */
  public Unordered unordered() {
    List<Field> words = new ArrayList<>();
    while (hasNext()) {
      words.add(next());
    }
    return new Unordered(words);
  }

  /** Fields in any order. A name may occur several times. */
  public record Unordered(List<Field> words) {
    public List<Field> all(String name) {
      return words.stream()
          .filter(each -> each.text().startsWith(name + "="))
          .map(each -> new Field(each.text().substring(name.length() + 1)))
          .toList();
    }

    /** Returns the first field of that name, which has an empty text if there is none. */
    public Field first(String name) {
      return all(name).stream().findFirst().orElse(new Field(""));
    }
  }

  private void skipName(String name) {
    if (!hasNext(name)) {
      throw new IllegalArgumentException("the field '" + name + "' is missing");
    }
    position += name.length() + 1;
  }

  private int endOfWord() {
    int space = text.indexOf(' ', position);
    return space < 0 ? text.length() : space;
  }
}
