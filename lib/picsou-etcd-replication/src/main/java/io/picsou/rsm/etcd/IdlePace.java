package io.picsou.rsm.etcd;

import io.picsou.rsm.etcd.internal.write.IdleCheckpointTimer;
import java.time.Duration;

/**
 * Decides when to write a checkpoint that has no changes to accompany it. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class IdlePace {
  private final IdleCheckpointTimer delegate;

  public IdlePace(Duration initialDelay, Duration maxDelay) {
    this.delegate = new IdleCheckpointTimer(initialDelay, maxDelay);
  }

  public boolean due(long nowNanos) {
    return delegate.due(nowNanos);
  }

  public void wroteAlone() {
    delegate.wroteWithoutChanges();
  }

  public void wroteChange() {
    delegate.wroteWithChanges();
  }
}
