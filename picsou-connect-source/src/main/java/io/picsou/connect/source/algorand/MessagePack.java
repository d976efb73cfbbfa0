package io.picsou.connect.source.algorand;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessageInsufficientBufferException;
import org.msgpack.core.MessagePack.PackerConfig;
import org.msgpack.core.MessagePackException;
import org.msgpack.core.MessageSizeException;
import org.msgpack.core.MessageUnpacker;

/**
 * Adapts msgpack-core to blocks, whose hashes cover the encoded bytes. It throws {@link
 * EOFException} if the input is truncated, and another {@link IOException} if it is malformed.
 */
final class MessagePack {
  private static final PackerConfig PACKER = new PackerConfig().withBufferSize(8);

  private final byte[] bytes;
  private final MessageUnpacker in;

  private interface Read<T> {
    T get() throws IOException;
  }

  MessagePack(byte[] bytes) {
    this.bytes = bytes;
    this.in = org.msgpack.core.MessagePack.newDefaultUnpacker(bytes);
  }

  /** The index of the next byte. */
  int position() {
    return (int) in.getTotalReadBytes();
  }

  boolean isAtEnd() {
    return position() == bytes.length;
  }

  /** Reads the header of a map, and returns its number of keys. */
  int map() throws IOException {
    return length(in::unpackMapHeader);
  }

  /**
   * Encodes the header of a map in its shortest form, which is the only one that Algorand writes.
   */
  static byte[] mapHead(int keys) throws IOException {
    MessageBufferPacker out = PACKER.newBufferPacker();
    out.packMapHeader(keys);
    return out.toByteArray();
  }

  /** Reads the header of an array, and returns its number of elements. */
  int array() throws IOException {
    return length(in::unpackArrayHeader);
  }

  /** Encodes the header of an array in its shortest form. */
  static byte[] arrayHead(int size) throws IOException {
    MessageBufferPacker out = PACKER.newBufferPacker();
    out.packArrayHeader(size);
    return out.toByteArray();
  }

  /** Encodes a map key of up to 31 ASCII characters. */
  static byte[] key(String name) {
    ByteBuffer key = ByteBuffer.allocate(1 + name.length()).put((byte) (0xa0 + name.length()));
    return key.put(name.getBytes(StandardCharsets.US_ASCII)).array();
  }

  /** Skips a value, and returns its encoding. */
  byte[] raw() throws IOException {
    int start = position();
    skip();
    return since(start);
  }

  /** Returns the bytes from an earlier position up to the current one. */
  byte[] since(int start) {
    return Arrays.copyOfRange(bytes, start, position());
  }

  /** Returns whether the next value is a non-negative integer. */
  boolean isAtUnsignedInteger() throws IOException {
    return switch (read(in::getNextFormat)) {
      case POSFIXINT, UINT8, UINT16, UINT32, UINT64 -> true;
      default -> false;
    };
  }

  /** Reads a string or binary value as bytes. */
  byte[] bytes() throws IOException {
    return in.readPayload(length(in::unpackBinaryHeader));
  }

  String text() throws IOException {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  /** Reads a non-negative integer. */
  long unsignedInteger() throws IOException {
    if (!isAtUnsignedInteger()) {
      throw new IOException("no whole number at byte " + position());
    }
    return read(in::unpackLong);
  }

  /** Skips a value. It counts nested values itself, because the library's count can overflow. */
  void skip() throws IOException {
    for (long left = 1; left > 0; left--) {
      left += read(this::skipHead);
    }
  }

  /** Skips a value's own bytes, and returns the number of values nested directly in it. */
  private long skipHead() throws IOException {
    return switch (in.getNextFormat().getValueType()) {
      case MAP -> 2L * in.unpackMapHeader();
      case ARRAY -> in.unpackArrayHeader();
      default -> {
        in.skipValue();
        yield 0;
      }
    };
  }

  /** Reads a length, and checks it against the remaining input before anything is allocated. */
  private int length(Read<Integer> header) throws IOException {
    int length = read(header);
    if (length > bytes.length - position()) {
      throw truncated();
    }
    return length;
  }

  private <T> T read(Read<T> value) throws IOException {
    int start = position();
    try {
      return value.get();
    } catch (MessageInsufficientBufferException | MessageSizeException e) {
      throw truncated();
    } catch (MessagePackException e) {
      throw new IOException("an invalid value at byte " + start + ": " + e.getMessage(), e);
    }
  }

  private EOFException truncated() {
    return new EOFException("cut short at byte " + bytes.length);
  }
}
