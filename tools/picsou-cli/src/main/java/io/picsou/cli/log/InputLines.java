package io.picsou.cli.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Iterates over the lines of a stream as raw bytes, without their LF. The last line may lack the
 * LF. Iteration stops at the first line that exceeds the limit. Not thread-safe.
 */
final class InputLines implements Iterator<byte[]> {
  private static final int BLOCK_BYTES = 64 << 10;

  private final InputStream in;
  private final Runnable beforeRead;
  private final long maxBytes;
  private final boolean dropCr;
  private final byte[] block = new byte[BLOCK_BYTES];
  private int position;
  private int end;
  private byte[] next;
  private long count;
  private long withCr;
  private boolean tooLong;

  /**
   * @param maxBytes the most bytes that a line may have
   * @param dropCr whether a CR before the LF is a part of the line's end
   * @param beforeRead runs before each read of the stream, which may block
   */
  InputLines(InputStream in, long maxBytes, boolean dropCr, Runnable beforeRead) {
    this.in = in;
    this.beforeRead = beforeRead;
    this.maxBytes = maxBytes;
    this.dropCr = dropCr;
  }

  /** How many lines were found. */
  long count() {
    return count;
  }

  /** How many lines hold a CR before their LF. */
  long withCr() {
    return withCr;
  }

  /** Returns true if iteration stopped because the next line is too long. */
  boolean tooLong() {
    return tooLong;
  }

  @Override
  public boolean hasNext() {
    if (next == null && !tooLong) {
      try {
        next = read();
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read standard input: " + e.getMessage(), e);
      }
    }
    return next != null;
  }

  @Override
  public byte[] next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    byte[] line = next;
    next = null;
    return line;
  }

  private byte[] read() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (fill()) {
      int start = position;
      while (position < end && block[position] != '\n') {
        position++;
      }
      line.write(block, start, position - start);
      if (line.size() > maxBytes + 1) {
        tooLong = true;
        return null;
      }
      if (position < end) {
        position++;
        return checked(handleCr(line.toByteArray()));
      }
    }
    return line.size() == 0 ? null : checked(line.toByteArray());
  }

  private boolean fill() throws IOException {
    if (position == end) {
      beforeRead.run();
      position = 0;
      end = Math.max(0, in.read(block));
    }
    return end > 0;
  }

  private byte[] handleCr(byte[] line) {
    int size = line.length;
    if (size == 0 || line[size - 1] != '\r') {
      return line;
    }
    if (dropCr) {
      return Arrays.copyOf(line, size - 1);
    }
    withCr++;
    return line;
  }

  private byte[] checked(byte[] line) {
    if (line.length > maxBytes) {
      tooLong = true;
      return null;
    }
    count++;
    return line;
  }
}
