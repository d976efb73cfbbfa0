package io.picsou.rsm;

import java.util.Map;

/**
 * A position in a log, as a connector stores it in its offset.
 *
 * @param sequence the last entry before the position, or 0 at the start of the log
 * @param marks the metadata that {@link CommittedLogReader#marks} returned for that entry; empty if
 *     there is none or it is no longer known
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
