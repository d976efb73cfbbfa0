package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads each line of a file as an entry. The payload is every byte before the line feed. Nothing is
 * decoded, so a carriage return, a byte-order mark and invalid UTF-8 are preserved.
 */
final class LineScanner implements EntryScanner {
  static final int MAX_LINE_BYTES = EntryCodec.MAX_ENTRY_BYTES - EntryCodec.OVERHEAD_BYTES;

  private final Path path;
  private final FileChannel channel;
  private final byte[] block = new byte[LogScanner.BLOCK_BYTES];
  private final UnwrittenPages pages;
  private long offset;
  private long nextSequence;
  private TornTail tail;

  LineScanner(
      Path path, FileChannel channel, long offset, long nextSequence, UnwrittenPages pages) {
    this.pages = pages;
    this.path = path;
    this.channel = channel;
    this.offset = offset;
    this.nextSequence = nextSequence;
  }

  @Override
  public Frame next(int maxBytes) throws IOException {
    tail = null;
    int length = read(block, offset);
    if (offset == 0) {
      requireLines(new String(block, 0, Math.min(length, LogHeader.BYTES), ISO_8859_1));
    }
    int end = lineEnd(block, 0, length);
    if (end < length) {
      return encode(block, length, maxBytes);
    }
    // The end of a long line is found first, so that an unfinished one needs no memory.
    int lineBytes = end;
    while (end == block.length && lineBytes <= MAX_LINE_BYTES) {
      length = read(block, offset + lineBytes);
      end = lineEnd(block, 0, length);
      lineBytes += end;
    }
    if (lineBytes > MAX_LINE_BYTES) {
      throw RsmException.fatal(
          ("%s: line %d at byte %d has more than %d bytes, which is the limit for an entry. All"
                  + " earlier lines were read. Split that line, and then restart the task")
              .formatted(path, nextSequence, offset, MAX_LINE_BYTES));
    }
    if (end < length) {
      byte[] line = new byte[lineBytes + 1];
      return encode(line, read(line, offset), maxBytes);
    }
    if (lineBytes > 0 && !pages.hasFound()) {
      tail = new TornTail(offset, lineBytes, nextSequence, "the line has no line feed (LF) yet");
    }
    return null;
  }

  /** Refuses files that do not end in the byte LF, because their copy would never be complete. */
  private void requireLines(String start) {
    if (start.startsWith("PICSOULG\0")) {
      throw RsmException.fatal(path + " is a Picsou log file, not text; set file.format=records");
    }
    if (start.startsWith("\377\376") && start.contains("\0")) {
      throw RsmException.fatal(
          path
              + " is encoded in UTF-16 or UTF-32, which file.format=lines cannot split; use UTF-8");
    }
  }

  private int read(byte[] into, long from) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(into);
    FileBytes.read(channel, bytes, from);
    return pages.finalBytes(channel, from, into, bytes.position());
  }

  /** Returns the position at which the last lines before the end of a line begin. */
  static long startOfLast(long lines, FileChannel channel, long end) throws IOException {
    ByteBuffer window = ByteBuffer.allocate(LogScanner.BLOCK_BYTES);
    long lineFeeds = 0;
    for (long to = end; to > 0; to -= window.capacity()) {
      long from = Math.max(0, to - window.capacity());
      FileBytes.read(channel, window.clear().limit((int) (to - from)), from);
      for (int at = window.position() - 1; at >= 0; at--) {
        if (window.get(at) == '\n' && lineFeeds++ == lines) {
          return from + at + 1;
        }
      }
    }
    return 0;
  }

  /** Returns the index of the next line feed, or the length if there is none. */
  static int lineEnd(byte[] bytes, int from, int length) {
    int at = from;
    while (at < length && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  private Frame encode(byte[] bytes, int length, int maxBytes) {
    List<Entry> lines = new ArrayList<>();
    long size = 0;
    int start = 0;
    for (int end = lineEnd(bytes, 0, length); end < length; end = lineEnd(bytes, start, length)) {
      size += EntryCodec.OVERHEAD_BYTES + end - start;
      if (size > maxBytes && !lines.isEmpty()) {
        break;
      }
      lines.add(Entry.of(nextSequence++, Arrays.copyOfRange(bytes, start, end)));
      start = end + 1;
    }
    offset += start;
    return lines.isEmpty() ? null : Frame.of(lines);
  }

  @Override
  public long offset() {
    return offset;
  }

  @Override
  public long nextSequence() {
    return nextSequence;
  }

  @Override
  public TornTail tail() {
    return tail;
  }
}
