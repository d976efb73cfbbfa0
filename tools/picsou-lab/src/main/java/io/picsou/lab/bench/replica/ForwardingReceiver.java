package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverCounters;
import io.picsou.core.protocol.ReceiverProtocol;

/** Passes all calls to another receiver. Benchmarks never reconfigure a link. */
abstract class ForwardingReceiver implements ReceiverProtocol {
  private final ReceiverProtocol delegate;

  ForwardingReceiver(ReceiverProtocol delegate) {
    this.delegate = delegate;
  }

  @Override
  public void handle(Envelope envelope, long nowNanos) {
    delegate.handle(envelope, nowNanos);
  }

  @Override
  public void tick(long nowNanos) {
    delegate.tick(nowNanos);
  }

  @Override
  public long nextDeadlineNanos() {
    return delegate.nextDeadlineNanos();
  }

  @Override
  public Envelope poll() {
    return delegate.poll();
  }

  @Override
  public Evidence pollEvidence() {
    return delegate.pollEvidence();
  }

  @Override
  public void greeted(Peer peer, boolean vouches) {
    delegate.greeted(peer, vouches);
  }

  @Override
  public void arriving(Peer peer, long nowNanos) {
    delegate.arriving(peer, nowNanos);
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
  public long known() {
    return delegate.known();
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
