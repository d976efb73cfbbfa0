package io.picsou.core.half;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.SenderCounters;
import io.picsou.core.protocol.SenderProtocol;

/** The base class of all senders. It sends entries and probes, and keeps the counters. */
public abstract class AbstractSender extends AbstractProtocol implements SenderProtocol {
  protected long entriesResent;
  protected long entriesFromHistory;
  protected long acksReceived;
  private long entriesSent;
  private long bytesSent;
  private long probesSent;

  protected AbstractSender(Link link, int self) {
    super(link, Peer.sender(self));
  }

  /**
   * Sends entries to a receiver.
   *
   * @param quacked the value for {@link Message.Data#quacked}
   */
  protected final void send(int receiver, Frame frame, boolean resend, long quacked) {
    entriesSent += frame.count();
    bytesSent += frame.sizeBytes();
    transmit(Peer.receiver(receiver), new Message.Data(frame, resend, quacked));
  }

  /** Asks a receiver for an acknowledgment. */
  protected final void probe(int receiver) {
    probesSent++;
    transmit(Peer.receiver(receiver), probeFor(receiver));
  }

  /** Builds the probe for a receiver. */
  protected Message.Probe probeFor(int receiver) {
    return new Message.Probe(quacked(), offered());
  }

  protected final void probeAll() {
    for (int receiver = 0; receiver < link.receiving().size(); receiver++) {
      probe(receiver);
    }
  }

  @Override
  public final SenderCounters counters() {
    return new SenderCounters(
        entriesSent, bytesSent, entriesResent, entriesFromHistory, acksReceived, probesSent);
  }
}
