package io.picsou.sim.experiment;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;

/**
 * A receiver in an experiment. It consumes delivered entries immediately unless its disk stalls,
 * and reports them as durable.
 */
final class ExperimentReceiver extends ExperimentNode<ReceiverProtocol> {
  private long diskStalledUntilNanos;

  ExperimentReceiver(ExperimentContext context, Peer self, ReceiverProtocol protocol) {
    super(context, self, protocol);
  }

  /** Consumes no entries until the given time, but keeps handling messages. */
  void stallDisk(long untilNanos) {
    diskStalledUntilNanos = untilNanos;
    later(untilNanos - now(), now -> settle());
  }

  @Override
  void runApplication() {
    Frame run = now() < diskStalledUntilNanos ? null : protocol.deliver();
    if (run == null) {
      return;
    }
    for (; run != null; run = protocol.deliver()) {
      context.meter().delivered(self().replica(), run, now());
    }
    protocol.durable(protocol.delivered(), now());
  }
}
