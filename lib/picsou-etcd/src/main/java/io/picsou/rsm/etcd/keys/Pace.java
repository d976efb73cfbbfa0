package io.picsou.rsm.etcd.keys;

import java.time.Duration;

/**
 * Leaves room for a cluster's other clients. After each page the reader rests for as long as the
 * cluster has worked for it: that is what the answer took, less the quickest answer so far, which
 * is mostly the line. A busy cluster is slower, and so gets longer rests. Not thread-safe.
 */
public final class Pace {
  /** Reading never stops: etcd may be slow for other reasons, and a line may be narrow. */
  static final Duration MOST = Duration.ofMillis(500);

  private long quickest = Long.MAX_VALUE;

  /** How long to rest after an answer that took so long. */
  public Duration rest(long tookNanos) {
    quickest = Math.min(quickest, tookNanos);
    return Duration.ofNanos(Math.min(tookNanos - quickest, MOST.toNanos()));
  }
}
