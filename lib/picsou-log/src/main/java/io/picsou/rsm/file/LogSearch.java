package io.picsou.rsm.file;

import io.picsou.core.entry.EntryCodec;
import io.picsou.log.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Searches a log file for intact records whose offsets are unknown. */
final class LogSearch {
  private static final int WINDOW_BYTES = 256 << 10;

  private LogSearch() {}

  /**
   * Finds the first intact record in a range of the file that could follow the given sequence
   * number. Its sequence number must be higher, but no higher than records of the minimum size
   * could reach within the range.
   *
   * @param hasGaps whether the log may have gaps, in which case there is no upper limit
   * @return the record's offset, or -1 if there is none
   */
  static long findIntactAfter(
      FileChannel channel, long from, long end, long sequence, boolean hasGaps) throws IOException {
    long reached = sequence + (end - from) / EntryCodec.OVERHEAD_BYTES + 1;
    return findIntact(channel, from, end, sequence, hasGaps ? Long.MAX_VALUE : reached);
  }

  /**
   * Returns a scanner at or before an entry, at a cost that depends only on its distance from the
   * end. A payload that contains records can mislead the search.
   *
   * @param last no entry before the end has a higher sequence number
   */
  static LogScanner scannerBefore(
      long sequence, Path file, FileChannel channel, long base, long last, long end)
      throws IOException {
    ByteBuffer fields = ByteBuffer.allocate(EntryCodec.OVERHEAD_BYTES);
    for (long distance = WINDOW_BYTES; distance < end; distance *= 2) {
      long at = findIntact(channel, end - distance, end, base - 1, last);
      if (at >= 0) {
        load(channel, fields, at, end);
        long found = EntryCodec.sequenceAt(fields, 0);
        if (found <= sequence) {
          return new LogScanner(file, channel, at, found);
        }
      }
    }
    return new LogScanner(file, channel, LogHeader.BYTES, base);
  }

  private static long findIntact(
      FileChannel channel, long from, long end, long sequence, long highest) throws IOException {
    ByteBuffer window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, end - from));
    long lastStart = end - EntryCodec.OVERHEAD_BYTES;
    for (long start = from; start <= lastStart; ) {
      load(channel, window, start, end);
      int starts = startsIn(window);
      for (int at = 0; at < starts; at++) {
        long found = EntryCodec.sequenceAt(window, at);
        if (found > sequence && found <= highest && isIntact(channel, window, at, start, end)) {
          return start + at;
        }
      }
      if (starts <= 0) {
        return -1;
      }
      start += starts;
    }
    return -1;
  }

  /** Whether an intact record of that sequence ends exactly at an offset. */
  static boolean endsAt(FileChannel channel, long end, long sequence) throws IOException {
    long first = Math.max(LogHeader.BYTES, end - EntryCodec.MAX_ENTRY_BYTES);
    ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
    long startsEnd = end - EntryCodec.OVERHEAD_BYTES + 1;
    while (end <= channel.size() && startsEnd > first) {
      long start = Math.max(first, startsEnd + EntryCodec.OVERHEAD_BYTES - 1 - WINDOW_BYTES);
      load(channel, window, start, end);
      int starts = Math.min((int) (startsEnd - start), startsIn(window));
      for (int at = starts - 1; at >= 0; at--) {
        if (EntryCodec.sequenceAt(window, at) == sequence
            && EntryCodec.claimedSizeAt(window, at) == end - start - at
            && isIntact(channel, window, at, start, end)) {
          return true;
        }
      }
      startsEnd = start;
    }
    return false;
  }

  private static void load(FileChannel channel, ByteBuffer window, long start, long end)
      throws IOException {
    window.clear().limit((int) Math.min(window.capacity(), end - start));
    FileBytes.read(channel, window, start);
    window.flip();
  }

  /**
   * Returns the number of offsets at which a record can start and still have its fixed fields in
   * the window.
   */
  private static int startsIn(ByteBuffer window) {
    return window.limit() - EntryCodec.OVERHEAD_BYTES + 1;
  }

  private static boolean isIntact(
      FileChannel channel, ByteBuffer window, int at, long start, long end) throws IOException {
    int size = EntryCodec.claimedSizeAt(window, at);
    if (size < 0 || size > end - start - at) {
      return false;
    }
    if (size <= window.limit() - at) {
      return EntryCodec.intactAt(window, at, size);
    }
    ByteBuffer record = ByteBuffer.allocate(size);
    FileBytes.read(channel, record, start + at);
    return !record.hasRemaining() && EntryCodec.intactAt(record, 0, size);
  }
}
