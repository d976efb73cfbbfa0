package io.picsou.sim.experiment;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Messages;
import io.picsou.sim.net.WireSize;

/**
 * Estimates the size of messages in a batch. As on the real wire, a φ-list uses the shorter of the
 * bitmap and the run-length encoding.
 */
final class WireBytes {
  /** The overhead per batch, for HTTP/2, gRPC and the epochs. */
  static final int BATCH = 40;

  /** The overhead per message, for its type, lengths, flags and watermark. */
  private static final int MESSAGE = 16;

  private static final int RUN = 2;

  /**
   * The last acknowledgment's size is cached, because a receiver's forwards share one
   * acknowledgment.
   */
  private Ack last;

  private int lastBytes;

  int of(Message message) {
    Frame frame = Messages.frame(message);
    return MESSAGE + (frame == null ? 0 : frame.sizeBytes()) + ack(message);
  }

  /** How many entries a message carries. */
  static int entries(Message message) {
    Frame frame = Messages.frame(message);
    return frame == null ? 0 : frame.count();
  }

  private int ack(Message message) {
    Ack ack = Messages.ack(message);
    int senders =
        message instanceof Message.Acknowledge acknowledge
            ? WireSize.ofActiveSenders(acknowledge.activeSenders())
            : 0;
    return ack == null ? 0 : of(ack) + senders;
  }

  // This is a cache of the last instance, so identity is enough.
  @SuppressWarnings("ReferenceEquality")
  private int of(Ack ack) {
    if (ack != last) {
      last = ack;
      lastBytes = MESSAGE + Math.min(Long.BYTES * ack.phi().length, RUN * runs(ack.phi()));
    }
    return lastBytes;
  }

  private static int runs(long[] words) {
    int runs = 0;
    long before = 0;
    for (long word : words) {
      runs += Long.bitCount(word ^ (word << 1 | before));
      before = word >>> (Long.SIZE - 1);
    }
    return runs + 1;
  }
}
