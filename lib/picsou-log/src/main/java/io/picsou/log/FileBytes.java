package io.picsou.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Positioned reads and writes in pieces of bounded size. */
public final class FileBytes {
  /**
   * The maximum bytes that one call transfers to or from a heap buffer. The JDK caches a direct
   * buffer of that size for each calling thread.
   */
  public static final int PIECE_BYTES = 256 << 10;

  private FileBytes() {}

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
