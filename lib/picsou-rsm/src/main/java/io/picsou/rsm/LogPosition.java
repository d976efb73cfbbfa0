package io.picsou.rsm;

import java.util.Map;

/**
 * A place in a log, as a connector keeps it in its offset.
 *
 * @param sequence the last entry before the place; 0 at the beginning of the log
 * @param marks what {@link CommittedLogReader#marks} gave for that entry; empty if nothing is known
 */
public record LogPosition(long sequence, Map<String, String> marks) {
  /** The beginning of a log. */
  public static final LogPosition START = new LogPosition(0, Map.of());

  public LogPosition {
    if (sequence < 0) {
      throw new IllegalArgumentException("sequence " + sequence + " is below 0");
    }
    marks = Map.copyOf(marks);
  }
}
