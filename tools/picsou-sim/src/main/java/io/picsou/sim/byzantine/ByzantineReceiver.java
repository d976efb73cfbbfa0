package io.picsou.sim.byzantine;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.ReceiverCounters;
import io.picsou.core.protocol.ReceiverProtocol;

/** A receiver with a {@link ByzantineBehavior}. */
final class ByzantineReceiver extends ByzantineProtocol<ReceiverProtocol>
    implements ReceiverProtocol {
  ByzantineReceiver(ReceiverProtocol delegate, ByzantineBehavior behavior) {
    super(delegate, behavior);
  }

  @Override
  public Frame deliver() {
    return delegate.deliver();
  }

  @Override
  public long delivered() {
    return delegate.delivered();
  }

  @Override
  public void durable(long sequence, long nowNanos) {
    delegate.durable(sequence, nowNanos);
  }

  @Override
  public ReceiverCounters counters() {
    return delegate.counters();
  }
}
