package io.picsou.sim.byzantine;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.SenderCounters;
import io.picsou.core.protocol.SenderProtocol;

/** A sender with a {@link ByzantineBehavior}. */
final class ByzantineSender extends ByzantineProtocol<SenderProtocol> implements SenderProtocol {
  ByzantineSender(SenderProtocol delegate, ByzantineBehavior behavior) {
    super(delegate, behavior);
  }

  @Override
  public boolean offer(Frame run, long nowNanos) {
    return delegate.offer(behavior.read(run), nowNanos);
  }

  @Override
  public long offered() {
    return delegate.offered();
  }

  @Override
  public long quacked() {
    return delegate.quacked();
  }

  @Override
  public long historyWanted() {
    return delegate.historyWanted();
  }

  @Override
  public void history(Frame run, long nowNanos) {
    delegate.history(behavior.read(run), nowNanos);
  }

  @Override
  public void historyGone(long sequence, long[] starts, long nowNanos) {
    delegate.historyGone(sequence, starts, nowNanos);
  }

  @Override
  public SenderCounters counters() {
    return delegate.counters();
  }
}
