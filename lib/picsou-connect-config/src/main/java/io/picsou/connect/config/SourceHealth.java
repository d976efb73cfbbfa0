package io.picsou.connect.config;

/**
 * A source task that can tell a log without new entries from one that gives no answer; {@code poll}
 * returns null for both.
 */
public interface SourceHealth {
  /**
   * Why the log gave no answer to the last {@code poll}, for people; null if it did. Only the
   * thread that polls may ask.
   */
  String outage();

  /** Whether a second task can read the log from its beginning while this one runs. */
  default boolean isRepeatable() {
    return true;
  }
}
