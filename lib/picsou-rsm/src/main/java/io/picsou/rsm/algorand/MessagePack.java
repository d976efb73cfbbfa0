package io.picsou.rsm.algorand;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Walks over a MessagePack text without decoding more than is asked for. An {@link EOFException}
 * says that the text is cut short, every other {@link IOException} that it is malformed.
 */
final class MessagePack {
  private static final int FIX_MAP = 0x80;
  private static final int MAP_16 = 0xde;
  private static final int MAP_32 = 0xdf;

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

  /** Reads the head of a map: how many keys with values follow. */
  int map() throws IOException {
    int type = (int) number(1);
    if (type >= FIX_MAP && type < FIX_MAP + 16) {
      return type - FIX_MAP;
    }
    if (type == MAP_16 || type == MAP_32) {
      return size(number(type == MAP_16 ? 2 : 4));
    }
    throw malformed("no map", type);
  }

  /** The head of a map in its shortest form, which is the only one that Algorand writes. */
  static byte[] mapHead(int keys) {
    return keys < 16
        ? new byte[] {(byte) (FIX_MAP + keys)}
        : new byte[] {(byte) MAP_16, (byte) (keys >>> 8), (byte) keys};
  }

  /** Reads a text or bytes. */
  byte[] bytes() throws IOException {
    int type = (int) number(1);
    int length =
        switch (type) {
          case 0xc4, 0xd9 -> size(number(1));
          case 0xc5, 0xda -> size(number(2));
          case 0xc6, 0xdb -> size(number(4));
          default -> {
            if (type < 0xa0 || type > 0xbf) {
              throw malformed("neither text nor bytes", type);
            }
            yield type - 0xa0;
          }
        };
    move(length);
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  String text() throws IOException {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  /** Reads a whole number that is not negative. */
  long whole() throws IOException {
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

  /** Passes over a value with all that is in it. */
  void skip() throws IOException {
    for (long left = 1; left > 0; left--) {
      left += skipHead();
    }
  }

  /** Passes over a value's own bytes, and returns how many values are in it. */
  private long skipHead() throws IOException {
    int type = (int) number(1);
    if (type < 0x80 || type >= 0xe0) {
      return 0;
    }
    if (type < 0x90) {
      return 2L * (type - 0x80);
    }
    if (type < 0xa0) {
      return type - 0x90;
    }
    if (type < 0xc0) {
      move(type - 0xa0);
      return 0;
    }
    switch (type) {
      case 0xc0, 0xc2, 0xc3 -> {}
      case 0xc4, 0xd9 -> move(size(number(1)));
      case 0xc5, 0xda -> move(size(number(2)));
      case 0xc6, 0xdb -> move(size(number(4)));
      case 0xc7, 0xc8, 0xc9 -> move(1 + (long) size(number(1 << (type - 0xc7))));
      case 0xca -> move(4);
      case 0xcb -> move(8);
      case 0xcc, 0xcd, 0xce, 0xcf -> move(1 << (type - 0xcc));
      case 0xd0, 0xd1, 0xd2, 0xd3 -> move(1 << (type - 0xd0));
      case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> move(1 + (1 << (type - 0xd4)));
      case 0xdc -> {
        return number(2);
      }
      case 0xdd -> {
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

  /** Reads a big-endian number without sign; one of 8 bytes may come out negative. */
  private long number(int length) throws IOException {
    move(length);
    long value = 0;
    for (int i = at - length; i < at; i++) {
      value = value << Byte.SIZE | bytes[i] & 0xff;
    }
    return value;
  }

  /** The lengths of what has to fit into the text. */
  private int size(long length) throws IOException {
    if (length > bytes.length - at) {
      throw new EOFException("cut short at byte " + bytes.length);
    }
    return (int) length;
  }

  private void move(long length) throws IOException {
    at += size(length);
  }

  private IOException malformed(String what, int type) {
    return new IOException("%s at byte %d, but %#x".formatted(what, at - 1, type));
  }
}
