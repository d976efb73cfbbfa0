package io.picsou.rsm.etcd.keys;

import io.picsou.rsm.etcd.internal.scan.ScanEstimate;

/**
 * Estimates the remaining time of a scan. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class TimeLeft {
  private final ScanEstimate delegate;

  public TimeLeft(long nowNanos) {
    this.delegate = new ScanEstimate(nowNanos);
  }

  public void done(long keys) {
    delegate.done(keys);
  }

  public String text(long left, long nowNanos) {
    return delegate.text(left, nowNanos);
  }
}
