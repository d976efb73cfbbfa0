package io.picsou.transport.metrics;

/**
 * How far something is behind.
 *
 * @param lagEntries entries that are still to be dealt with
 * @param lagBytes their size
 * @param lagSeconds the age of the oldest of them; 0 if there is none
 */
public record Lag(long lagEntries, long lagBytes, double lagSeconds) {
  static final Lag NONE = new Lag(0, 0, 0);
}
