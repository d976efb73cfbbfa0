package io.picsou.sim.experiment;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;

/**
 * A receiver in an experiment. It consumes delivered entries immediately, and reports them as
 * durable.
 */
final class ExperimentReceiver extends ExperimentNode<ReceiverProtocol> {
  ExperimentReceiver(ExperimentContext context, Peer self, ReceiverProtocol protocol) {
    super(context, self, protocol);
  }

  @Override
  void runApplication() {
    Frame run = protocol.deliver();
    if (run == null) {
      return;
    }
    for (; run != null; run = protocol.deliver()) {
      context.meter().delivered(self().replica(), run, now());
    }
    protocol.durable(protocol.delivered(), now());
  }
}
