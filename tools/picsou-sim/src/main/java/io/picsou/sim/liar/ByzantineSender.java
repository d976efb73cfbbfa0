package io.picsou.sim.liar;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.SenderCounters;
import io.picsou.core.protocol.SenderProtocol;

/** A sender that lies. */
final class ByzantineSender extends ByzantineProtocol<SenderProtocol> implements SenderProtocol {
  ByzantineSender(SenderProtocol truth, ByzantineBehavior lie) {
    super(truth, lie);
  }

  @Override
  public boolean offer(Frame run, long nowNanos) {
    return truth.offer(lie.reads(run), nowNanos);
  }

  @Override
  public long offered() {
    return truth.offered();
  }

  @Override
  public long quacked() {
    return truth.quacked();
  }

  @Override
  public long historyWanted() {
    return truth.historyWanted();
  }

  @Override
  public void history(Frame run, long nowNanos) {
    truth.history(lie.reads(run), nowNanos);
  }

  @Override
  public void historyGone(long sequence, long[] starts, long nowNanos) {
    truth.historyGone(sequence, starts, nowNanos);
  }

  @Override
  public SenderCounters counters() {
    return truth.counters();
  }
}
