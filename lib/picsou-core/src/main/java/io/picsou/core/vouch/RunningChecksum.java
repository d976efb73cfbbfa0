package io.picsou.core.vouch;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;

/**
 * The checksum of all entries of a log file up to a position (docs/protocol.md, "Fingerprints"). It
 * covers their sequence numbers, keys and payloads. It is a sum, so the checksum at an earlier
 * position follows from a later one and the entries in between. Offsets and records store it, so
 * its definition must never change.
 *
 * @param origin the entry after which the sum begins. It is 0 unless earlier entries were gone when
 *     the sum was begun. Only checksums with the same origin can be compared
 * @param last the last entry that it covers
 */
public record RunningChecksum(long origin, long last, long value) {
  /** The header of a record that carries the checksum of the entries before that record. */
  public static final String HEADER = "picsou.sum";

  /** Returns the checksum of no entries, which begins after this one. */
  public static RunningChecksum after(long sequence) {
    return new RunningChecksum(sequence, sequence, 0);
  }

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static RunningChecksum parse(String text) {
    int first = text.indexOf('-');
    int second = text.indexOf('-', first + 1);
    if (!text.startsWith("x") || second < 0) {
      throw new IllegalArgumentException("it is not of the form xSUM-ORIGIN-LAST");
    }
    long origin = Long.parseLong(text, first + 1, second, 10);
    long last = Long.parseLong(text, second + 1, text.length(), 10);
    if (last < origin) {
      throw new IllegalArgumentException("it ends before its origin");
    }
    return new RunningChecksum(origin, last, Long.parseUnsignedLong(text, 1, first, 16));
  }

  /** The text begins with a letter, so that no header converter takes it for a number or a date. */
  @Override
  public String toString() {
    return "x" + Long.toHexString(value) + "-" + origin + "-" + last;
  }

  public boolean isEmpty() {
    return origin == last;
  }

  /** Adds the entries of a frame that are not covered yet. After a gap, a new sum begins. */
  public RunningChecksum append(Frame next) {
    return append(next, next.last());
  }

  /** Does the same for the entries up to one that is not after the frame. */
  public RunningChecksum append(Frame next, long upTo) {
    if (next.first() > last + 1) {
      return after(next.first() - 1).append(next, upTo);
    }
    if (upTo <= last) {
      return this;
    }
    Frame added = next.slice(last + 1, upTo);
    ByteBuffer bytes = added.sharedBytes();
    long sum = value;
    for (int at = 0; at < bytes.limit(); at += added.sizeAt(at)) {
      sum += spread(EntryCodec.checksumWithoutHeadersAt(bytes, at));
    }
    return new RunningChecksum(origin, upTo, sum);
  }

  /** A CRC is linear, so the changes of plain CRCs could cancel each other in a sum. */
  private static long spread(int checksum) {
    long product = Integer.toUnsignedLong(checksum) * 0x9e3779b97f4a7c15L;
    return product ^ (product >>> 32);
  }

  /** Removes the last entries, whose own checksum is given. */
  public RunningChecksum without(RunningChecksum end) {
    return new RunningChecksum(origin, end.origin, value - end.value);
  }

  /** Returns whether both cover the same sequence numbers. */
  public boolean isComparableTo(RunningChecksum other) {
    return origin == other.origin && last == other.last;
  }

  /** Returns whether the two are known to belong to different logs. */
  public boolean contradicts(RunningChecksum other) {
    return isComparableTo(other) && value != other.value;
  }

  /** Says where a contradiction lies, as the end of a sentence such as "The logs differ". */
  public String describeDifference() {
    return "between entries " + (origin + 1) + " and " + last;
  }
}
