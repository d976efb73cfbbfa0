package io.picsou.rsm.etcd.keys;

import io.picsou.rsm.etcd.internal.scan.ScanThrottle;
import java.time.Duration;

/**
 * Throttles a scan. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class Pace {
  private final ScanThrottle delegate = new ScanThrottle();

  public Duration rest(long latencyNanos) {
    return delegate.pauseAfter(latencyNanos);
  }
}
