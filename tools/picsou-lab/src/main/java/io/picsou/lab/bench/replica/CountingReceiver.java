package io.picsou.lab.bench.replica;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.Side;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the entries that arrive from each sender, including duplicates. A sender's own counter
 * would include entries that never leave its queues. Any thread may read the counts.
 */
final class CountingReceiver extends ForwardingReceiver {
  private final Map<Integer, Long> copies = new ConcurrentHashMap<>();

  CountingReceiver(ReceiverProtocol delegate) {
    super(delegate);
  }

  @Override
  public void handle(Envelope envelope, long nowNanos) {
    if (envelope.peer().side() == Side.SENDING && envelope.message() instanceof Message.Data data) {
      copies.merge(envelope.peer().replica(), (long) data.frame().count(), Long::sum);
    }
    super.handle(envelope, nowNanos);
  }

  Map<Integer, Long> copiesBySender() {
    return Map.copyOf(copies);
  }
}
