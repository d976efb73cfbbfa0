package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Protocol;
import io.picsou.core.protocol.ReceiverCounters;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.SenderCounters;
import io.picsou.core.protocol.SenderProtocol;

/** The protocol of a crashed replica, which ignores all messages and sends none. */
abstract class SilentProtocol implements Protocol {
  @Override
  public void handle(Envelope envelope, long nowNanos) {}

  @Override
  public void tick(long nowNanos) {}

  @Override
  public long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  @Override
  public Envelope poll() {
    return null;
  }

  @Override
  public Evidence pollEvidence() {
    return null;
  }

  static final class Sender extends SilentProtocol implements SenderProtocol {
    @Override
    public boolean offer(Frame run, long nowNanos) {
      return false;
    }

    @Override
    public long offered() {
      return 0;
    }

    @Override
    public long quacked() {
      return 0;
    }

    @Override
    public long historyWanted() {
      return 0;
    }

    @Override
    public void history(Frame run, long nowNanos) {}

    @Override
    public SenderCounters counters() {
      return new SenderCounters(0, 0, 0, 0, 0, 0);
    }
  }

  static final class Receiver extends SilentProtocol implements ReceiverProtocol {
    @Override
    public Frame deliver() {
      return null;
    }

    @Override
    public long delivered() {
      return 0;
    }

    @Override
    public void durable(long sequence, long nowNanos) {}

    @Override
    public ReceiverCounters counters() {
      return new ReceiverCounters(0, 0, 0, 0, 0, 0, 0);
    }
  }
}
