package io.picsou.etcd.replication.codec;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyText;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Writes a stored value that a {@link FieldReader} reads, such as {@code v1 lease=694d81
 * created=812}. The result never depends on the default locale. Not thread-safe.
 */
public final class FieldWriter {
  private final StringBuilder text;

  /** Begins a value of version 1. */
  public FieldWriter() {
    this(1);
  }

  public FieldWriter(int version) {
    text = new StringBuilder("v").append(version);
  }

  /** Adds a word that has no name. */
  public FieldWriter word(String word) {
    text.append(' ').append(word);
    return this;
  }

  /** Adds a word only if the condition holds. */
  public FieldWriter flag(String word, boolean isSet) {
    return isSet ? word(word) : this;
  }

  /** Adds a text as it is. Use {@link #key} for a text that may contain spaces. */
  public FieldWriter text(String name, String value) {
    return word(name + "=" + value);
  }

  public FieldWriter number(String name, long value) {
    return text(name, Long.toString(value));
  }

  /** Adds an unsigned hexadecimal number, as etcd shows its IDs. */
  public FieldWriter id(String name, long value) {
    return text(name, Long.toHexString(value));
  }

  /** Adds eight hexadecimal digits. */
  public FieldWriter checksum(String name, int value) {
    return text(name, HexFormat.of().toHexDigits(value));
  }

  /** Adds any bytes, which are escaped. */
  public FieldWriter key(String name, ByteString value) {
    return text(name, KeyText.of(value));
  }

  public FieldWriter constant(String name, Enum<?> value) {
    return text(name, nameOf(value));
  }

  public static String nameOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the value with a last field, whose bytes are not escaped. */
  public ByteString endWith(String name, ByteString raw) {
    return text(name, "").value().concat(raw);
  }

  public ByteString value() {
    return ByteString.copyFromUtf8(toString());
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
