package io.picsou.lab.bench.replica;

import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.ReceiverProtocol;

/**
 * Wraps a correct receiver, and falsifies the acknowledgments that it sends to senders and peers.
 */
final class ByzantineReceiver extends ForwardingReceiver {
  private static final long EVERYTHING = Long.MAX_VALUE / 4;
  private static final long[] NOTHING_MORE = {};

  private final FaultMode faultMode;
  private final int phi;

  ByzantineReceiver(ReceiverProtocol correct, FaultMode faultMode, int phi) {
    super(correct);
    this.faultMode = faultMode;
    this.phi = phi;
  }

  @Override
  public Envelope poll() {
    Envelope next = super.poll();
    return next == null ? null : new Envelope(next.peer(), next.epochs(), falsify(next.message()));
  }

  private Message falsify(Message message) {
    if (message instanceof Message.Acknowledge acknowledge) {
      return new Message.Acknowledge(falsify(acknowledge.ack()), acknowledge.activeSenders());
    } else if (message instanceof Message.Forward forward) {
      return new Message.Forward(forward.frame(), falsify(forward.ack()));
    } else if (message instanceof Message.Fetch fetch) {
      return new Message.Fetch(fetch.first(), fetch.last(), falsify(fetch.ack()));
    }
    return message;
  }

  private Ack falsify(Ack actual) {
    return switch (faultMode) {
      case ACK_INF -> new Ack(EVERYTHING, EVERYTHING, NOTHING_MORE);
      case ACK_ZERO -> new Ack(0, 0, NOTHING_MORE);
      case ACK_DELAY ->
          new Ack(
              Math.max(0, actual.durable() - phi), Math.max(0, actual.held() - phi), NOTHING_MORE);
      case CORRECT, CRASHED -> actual;
    };
  }
}
