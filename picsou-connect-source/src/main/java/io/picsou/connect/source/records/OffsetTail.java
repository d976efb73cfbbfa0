package io.picsou.connect.source.records;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import java.util.Map;

/**
 * Keeps the {@link LogTail} of a log file in a receiver's offsets. A receiver in a worker cannot
 * read its copy, so only the offset tells it after a restart which entries it continues. Not
 * thread-safe.
 */
public final class OffsetTail {
  public static final String FIELD = "tail";

  private LogTail tail;

  /** The entries of the current frame that have no offset yet. */
  private Frame rest;

  /** Ignores a tail that ends at another entry, because an operator has then moved the offset. */
  public OffsetTail(Map<String, ?> offset) {
    LogTail stored = offset.get(FIELD) instanceof String text ? LogTail.parse(text) : LogTail.NONE;
    tail = stored.last() == OffsetFormat.sequence(offset) ? stored : LogTail.NONE;
  }

  /** Validates the value of the field. */
  public static boolean isValid(Object value) {
    try {
      return value instanceof String text && LogTail.parse(text).first() > 0;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  /** Returns the tail of the last offset. */
  public LogTail get() {
    return tail;
  }

  /** Must be called before the offsets of a frame's records are requested. */
  public void begin(Frame frame) {
    rest = frame;
  }

  /** Returns the offset after an entry of that frame. Calls must be in ascending order. */
  public Map<String, Object> offsetAfter(long last) {
    tail = tail.append(rest.slice(rest.first(), last));
    rest = last < rest.last() ? rest.slice(last + 1, rest.last()) : null;
    return Map.of(OffsetFormat.SEQUENCE, last, FIELD, tail.toString());
  }
}
