package io.picsou.rsm.algorand;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A MessagePack reader that decodes only the values that are asked for. It throws {@link
 * EOFException} if the input is truncated, and another {@link IOException} if it is malformed.
 */
final class MessagePack {
  private static final int FIX_MAP = 0x80;
  private static final int MAP_16 = 0xde;
  private static final int MAP_32 = 0xdf;
  private static final int FIX_ARRAY = 0x90;
  private static final int ARRAY_16 = 0xdc;
  private static final int ARRAY_32 = 0xdd;

  private final byte[] bytes;
  private int at;

  MessagePack(byte[] bytes) {
    this.bytes = bytes;
  }

  /** The index of the next byte. */
  int position() {
    return at;
  }

  boolean isAtEnd() {
    return at == bytes.length;
  }

  /** Reads the header of a map, and returns its number of keys. */
  int map() throws IOException {
    int type = (int) number(1);
    if (type >= FIX_MAP && type < FIX_MAP + 16) {
      return type - FIX_MAP;
    }
    if (type == MAP_16 || type == MAP_32) {
      return checkedLength(number(type == MAP_16 ? 2 : 4));
    }
    throw malformed("no map", type);
  }

  /**
   * Encodes the header of a map in its shortest form, which is the only one that Algorand writes.
   */
  static byte[] mapHead(int keys) {
    return head(FIX_MAP, MAP_16, MAP_32, keys);
  }

  /** Reads the header of an array, and returns its number of elements. */
  int array() throws IOException {
    int type = (int) number(1);
    if (type >= FIX_ARRAY && type < FIX_ARRAY + 16) {
      return type - FIX_ARRAY;
    }
    if (type == ARRAY_16 || type == ARRAY_32) {
      return checkedLength(number(type == ARRAY_16 ? 2 : 4));
    }
    throw malformed("no array", type);
  }

  /** Encodes the header of an array in its shortest form. */
  static byte[] arrayHead(int size) {
    return head(FIX_ARRAY, ARRAY_16, ARRAY_32, size);
  }

  private static byte[] head(int fixed, int type16, int type32, int size) {
    if (size < 16) {
      return new byte[] {(byte) (fixed + size)};
    }
    return size < 1 << 16
        ? ByteBuffer.allocate(3).put((byte) type16).putShort((short) size).array()
        : ByteBuffer.allocate(5).put((byte) type32).putInt(size).array();
  }

  /** Encodes a map key of up to 31 ASCII characters. */
  static byte[] key(String name) {
    ByteBuffer key = ByteBuffer.allocate(1 + name.length()).put((byte) (0xa0 + name.length()));
    return key.put(name.getBytes(StandardCharsets.US_ASCII)).array();
  }

  /** Skips a value, and returns its encoding. */
  byte[] raw() throws IOException {
    int start = at;
    skip();
    return since(start);
  }

  /** Returns the bytes from an earlier position up to the current one. */
  byte[] since(int start) {
    return Arrays.copyOfRange(bytes, start, at);
  }

  /** Returns whether the next value is a non-negative integer. */
  boolean isAtUnsignedInteger() {
    int type = isAtEnd() ? 0xc0 : bytes[at] & 0xff;
    return type < 0x80 || (type >= 0xcc && type <= 0xcf);
  }

  /** Reads a string or binary value as bytes. */
  byte[] bytes() throws IOException {
    int type = (int) number(1);
    int length =
        switch (type) {
          case 0xc4, 0xd9 -> checkedLength(number(1));
          case 0xc5, 0xda -> checkedLength(number(2));
          case 0xc6, 0xdb -> checkedLength(number(4));
          default -> {
            if (type < 0xa0 || type > 0xbf) {
              throw malformed("neither text nor bytes", type);
            }
            yield type - 0xa0;
          }
        };
    advance(length);
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  String text() throws IOException {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  /** Reads a non-negative integer. */
  long unsignedInteger() throws IOException {
    int type = (int) number(1);
    if (type < 0x80) {
      return type;
    }
    if (type < 0xcc || type > 0xcf) {
      throw malformed("no whole number", type);
    }
    long value = number(1 << (type - 0xcc));
    if (value < 0) {
      throw new IOException("a number is too large at byte " + at);
    }
    return value;
  }

  /** Skips a value, including all nested values. */
  void skip() throws IOException {
    for (long left = 1; left > 0; left--) {
      left += skipHead();
    }
  }

  /** Skips a value's own bytes, and returns the number of values nested directly in it. */
  private long skipHead() throws IOException {
    int type = (int) number(1);
    if (type < 0x80 || type >= 0xe0) {
      return 0;
    }
    if (type < 0x90) {
      return 2L * (type - 0x80);
    }
    if (type < 0xa0) {
      return type - 0x90L;
    }
    if (type < 0xc0) {
      advance(type - 0xa0);
      return 0;
    }
    switch (type) {
      case 0xc0, 0xc2, 0xc3 -> {}
      case 0xc4, 0xd9 -> advance(checkedLength(number(1)));
      case 0xc5, 0xda -> advance(checkedLength(number(2)));
      case 0xc6, 0xdb -> advance(checkedLength(number(4)));
      case 0xc7, 0xc8, 0xc9 -> advance(1 + (long) checkedLength(number(1 << (type - 0xc7))));
      case 0xca -> advance(4);
      case 0xcb -> advance(8);
      case 0xcc, 0xcd, 0xce, 0xcf -> advance(1 << (type - 0xcc));
      case 0xd0, 0xd1, 0xd2, 0xd3 -> advance(1 << (type - 0xd0));
      case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> advance(1 + (1 << (type - 0xd4)));
      case ARRAY_16 -> {
        return number(2);
      }
      case ARRAY_32 -> {
        return number(4);
      }
      case MAP_16 -> {
        return 2 * number(2);
      }
      case MAP_32 -> {
        return 2 * number(4);
      }
      default -> throw malformed("no value", type);
    }
    return 0;
  }

  /** Reads an unsigned big-endian number. One of 8 bytes may overflow to a negative value. */
  private long number(int length) throws IOException {
    advance(length);
    long value = 0;
    for (int i = at - length; i < at; i++) {
      value = (value << Byte.SIZE) | (bytes[i] & 0xff);
    }
    return value;
  }

  /** Returns a length after checking that the remaining input is at least that long. */
  private int checkedLength(long length) throws IOException {
    if (length > bytes.length - at) {
      throw new EOFException("cut short at byte " + bytes.length);
    }
    return (int) length;
  }

  private void advance(long length) throws IOException {
    at += checkedLength(length);
  }

  private IOException malformed(String what, int type) {
    return new IOException("%s at byte %d, but %#x".formatted(what, at - 1, type));
  }
}
