package io.picsou.cli.shim;

/**
 * Measures throughput between the first and the last observed progress, so that idle time before
 * and after does not count. Not thread-safe.
 */
final class ThroughputMeter {
  private long firstNanos;
  private long firstEntries;
  private long firstBytes;
  private long lastNanos;
  private long lastEntries;
  private long lastBytes;

  /** Records the current totals. The more often it is called, the more exact the result is. */
  void sample(long entries, long bytes, long nowNanos) {
    if (entries == lastEntries) {
      return;
    }
    if (lastEntries == 0) {
      firstNanos = nowNanos;
      firstEntries = entries;
      firstBytes = bytes;
    }
    lastNanos = nowNanos;
    lastEntries = entries;
    lastBytes = bytes;
  }

  double seconds() {
    return (lastNanos - firstNanos) / 1e9;
  }

  /** Returns 0 if progress was observed only once. */
  double entriesPerSecond() {
    return seconds() == 0 ? 0 : (lastEntries - firstEntries) / seconds();
  }

  double megabytesPerSecond() {
    return seconds() == 0 ? 0 : (lastBytes - firstBytes) / seconds() / 1e6;
  }
}
