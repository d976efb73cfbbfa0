package io.picsou.core.quack;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.SentLog;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import java.util.Arrays;
import java.util.List;

/**
 * A sender's log and its view of the receivers, for the tests of this package. Every entry is a run
 * of its own.
 */
final class SenderState {
  static final long[] NONE = {};

  final SentLog log;
  final ReceiverProgress[] receivers;
  final QuackTracker quacks;

  SenderState(Link link, LinkOptions options) {
    log = new SentLog(options, 0);
    receivers = new ReceiverProgress[link.receiving().size()];
    Arrays.setAll(receivers, id -> new ReceiverProgress(options, null, null));
    boolean fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    quacks =
        new QuackTracker(
            link.receiving(), fromMemory, true, 0, receivers, log, link.receiving().quackStake());
  }

  /** Appends entries, each in its own stripe. */
  SenderState offer(int entries, long nowNanos) {
    for (int i = 0; i < entries; i++) {
      long next = log.offered() + 1;
      log.append(Frame.of(List.of(Fixtures.entry(next))), nowNanos);
    }
    return this;
  }

  void has(int receiver, long upTo, long nowNanos) {
    quacks.onAck(receiver, new Ack(upTo, upTo, NONE), nowNanos);
  }
}
