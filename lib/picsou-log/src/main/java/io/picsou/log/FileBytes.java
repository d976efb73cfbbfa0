package io.picsou.log;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;

/** Positioned reads and writes in pieces of bounded size, and the search for a line feed. */
public final class FileBytes {
  /**
   * The maximum bytes that one call transfers to or from a heap buffer. The JDK caches a direct
   * buffer of that size for each calling thread.
   */
  public static final int PIECE_BYTES = 256 << 10;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long LOW_BITS = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private FileBytes() {}

  /**
   * Returns the index of the next line feed, or the length if there is none. It compares eight
   * bytes at a time, because a loop over single bytes dominates a reader's time.
   */
  public static int lineEnd(byte[] bytes, int from, int length) {
    int at = from;
    for (; at <= length - Long.BYTES; at += Long.BYTES) {
      long word = (long) WORDS.get(bytes, at) ^ ('\n' * LOW_BITS);
      if (((word - LOW_BITS) & ~word & HIGH_BITS) != 0) {
        break; // One of the bytes of the word is zero.
      }
    }
    while (at < length && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  /** Fills the buffer from a file position on, up to its limit or the end of the file. */
  public static void read(FileChannel channel, ByteBuffer into, long from) throws IOException {
    int end = into.limit();
    long at = from;
    while (into.position() < end) {
      into.limit(Math.min(end, into.position() + PIECE_BYTES));
      int count = channel.read(into, at);
      if (count < 0) {
        break;
      }
      at += count;
    }
    into.limit(end);
  }

  /** Writes what remains in the buffer, all of it, from a file position on. */
  public static void write(FileChannel channel, ByteBuffer from, long to) throws IOException {
    int end = from.limit();
    long at = to;
    while (from.position() < end) {
      from.limit(Math.min(end, from.position() + PIECE_BYTES));
      at += channel.write(from, at);
    }
  }
}
