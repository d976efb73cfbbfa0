package io.picsou.lab.compare;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The log that all senders read. It is a file of the comparison, because each round appends to it.
 *
 * @param lines the number of lines in the backlog, with which each round begins
 * @param bytes their size
 * @param longestLine the size of the longest one
 */
record SourceLog(Path file, long lines, long bytes, int longestLine) {
  /** It leaves room for the headers in the largest batch of a topic, which has 16 MiB. */
  static final int MAX_LINE_BYTES = 15_000_000;

  /**
   * Replicas write blocks of several megabytes, so a shorter backlog says nothing about the rate.
   * The steady load would also repeat it within the window of zstd, which distorts the bytes.
   */
  private static final long MIN_BYTES = 20_000_000;

  /** It keeps the steady load of large lines far below what the systems can carry. */
  private static final long MAX_LOAD_BYTES_PER_SECOND = 5_000_000;

  private interface Lines {
    /** Returns null after the last line. */
    byte[] next() throws IOException;
  }

  /** Writes the backlog, from the start of the user's log or from generated lines. */
  static SourceLog create(Path file, CompareOptions options) throws IOException {
    if (options.log == null) {
      return write(file, new SampleLines(options.lineBytes())::next, options.lines);
    }
    try (LineInput input = new LineInput(options.log)) {
      SourceLog log = write(file, input::next, options.lines);
      if (log.lines() == 0) {
        throw new IOException(options.log + " is empty");
      }
      return log;
    }
  }

  private static SourceLog write(Path file, Lines source, Long maxLines) throws IOException {
    long lines = 0;
    long bytes = 0;
    int longest = 0;
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
      while (maxLines == null
          ? bytes < CompareOptions.DEFAULT_LOG_BYTES && lines < CompareOptions.DEFAULT_MAX_LINES
          : lines < maxLines) {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException();
        }
        byte[] line = source.next();
        if (line == null) {
          break;
        }
        out.write(line);
        lines++;
        bytes += line.length;
        longest = Math.max(longest, line.length);
      }
    }
    return new SourceLog(file, lines, bytes, longest);
  }

  boolean isShort() {
    return bytes < MIN_BYTES;
  }

  /** Returns the lines per second of the steady load. */
  int load(CompareOptions options) {
    return (int) Math.max(1, Math.min(options.load, MAX_LOAD_BYTES_PER_SECOND * lines / bytes));
  }

  /** Leaves only the backlog, on the disk, so that writing it back disturbs no measurement. */
  void reset() throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.truncate(bytes).force(true);
    }
  }
}
