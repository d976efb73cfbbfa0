package io.picsou.sim.experiment;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.SenderProtocol;

/**
 * A sender in an experiment. It offers entries as fast as they are committed and the protocol
 * accepts them.
 */
final class ExperimentSender extends ExperimentNode<SenderProtocol> {
  /** The polling interval for a log with a fixed commit rate. */
  private static final long TICK_NANOS = 200_000;

  private static final long HISTORY_NANOS = 100_000;
  private static final long HISTORY_ENTRIES = 1 << 10;

  private final EndlessLog log;
  private boolean timed;
  private boolean reading;

  ExperimentSender(ExperimentContext context, Peer self, SenderProtocol protocol, EndlessLog log) {
    super(context, self, protocol);
    this.log = log;
  }

  @Override
  void runApplication() {
    readHistory();
    feed();
    context.meter().quacked(protocol.quacked(), now());
  }

  private void feed() {
    boolean taken = true;
    while (taken && !congested()) {
      long committed = log.committed(now());
      if (busyUntilNanos() > now() || protocol.offered() >= committed) {
        feedIn(Math.max(busyUntilNanos() - now(), log.paced() ? TICK_NANOS : 1));
        return;
      }
      Frame run = log.read(protocol.offered() + 1, committed);
      taken = protocol.offer(run, now());
      busy(taken ? context.testbed().costs().reading().nanos(run.sizeBytes(), run.count()) : 0);
      drain();
    }
  }

  private void feedIn(long nanos) {
    if (!timed) {
      timed = true;
      later(
          nanos,
          now -> {
            timed = false;
            settle();
          });
    }
  }

  private void readHistory() {
    long wanted = protocol.historyWanted();
    if (wanted > 0 && !reading) {
      reading = true;
      later(
          HISTORY_NANOS,
          now -> {
            reading = false;
            protocol.history(log.read(wanted, wanted + HISTORY_ENTRIES), now);
            settle();
          });
    }
  }
}
