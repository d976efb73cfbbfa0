package io.picsou.sim.experiment;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Message;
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
    Frame frame = frame(message);
    return MESSAGE + (frame == null ? 0 : frame.sizeBytes()) + ack(message);
  }

  /** How many entries a message carries. */
  static int entries(Message message) {
    Frame frame = frame(message);
    return frame == null ? 0 : frame.count();
  }

  private static Frame frame(Message message) {
    if (message instanceof Message.Data data) {
      return data.frame();
    }
    return message instanceof Message.Forward forward ? forward.frame() : null;
  }

  private int ack(Message message) {
    if (message instanceof Message.Forward forward) {
      return of(forward.ack());
    } else if (message instanceof Message.Acknowledge acknowledge) {
      return of(acknowledge.ack()) + WireSize.ofActiveSenders(acknowledge.activeSenders());
    }
    return message instanceof Message.Fetch fetch ? of(fetch.ack()) : 0;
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
