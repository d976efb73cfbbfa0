package io.picsou.common.connect;

/**
 * A source task that can distinguish an idle log from an unreachable one. {@code poll} returns null
 * in both cases.
 */
public interface SourceHealth {
  /**
   * Returns why the last {@code poll} returned nothing although the log may have more, or null if
   * the log is idle. Only the polling thread may call this method.
   */
  String outage();

  /**
   * Returns whether the log is known to have data after the records of the last {@code poll}. Only
   * the polling thread may call this method.
   */
  default boolean hasBacklog() {
    return false;
  }

  /**
   * Returns the fingerprint of the log as the text of a record header, or null if it has none. Only
   * the polling thread may call this method, before its first {@code poll}.
   */
  default String fingerprint() throws InterruptedException {
    return null;
  }

  /**
   * Returns the running checksum before the first record as the text of a record header, or null if
   * the log has none. Only the polling thread may call this method, right after {@link
   * #fingerprint}.
   */
  default String checksum() {
    return null;
  }

  /** Whether a second task can read the log from its beginning while this one runs. */
  default boolean isRepeatable() {
    return true;
  }

  /**
   * Returns whether the last {@code poll} returned only heartbeats, which leave a log idle. Only
   * the polling thread may call this method.
   */
  default boolean polledOnlyHeartbeats() {
    return false;
  }
}
