package io.picsou.common.metrics;

/**
 * How far a consumer lags behind the end of a log.
 *
 * @param lagEntries the number of entries that are not processed yet
 * @param lagBytes their size
 * @param lagSeconds the age of the oldest of them, or 0 if there is none
 */
public record Lag(long lagEntries, long lagBytes, double lagSeconds) {
  static final Lag NONE = new Lag(0, 0, 0);
}
