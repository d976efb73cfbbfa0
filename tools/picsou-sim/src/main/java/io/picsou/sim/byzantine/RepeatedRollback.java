package io.picsou.sim.byzantine;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Messages;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Pretends to have rolled back to the start, and acknowledges the entries that it gets again. Once
 * it has caught up, it rolls back again.
 */
final class RepeatedRollback implements ByzantineBehavior {
  /** Committed entries have far lower sequence numbers in every history. */
  private static final long MAX_SEQUENCE = 1 << 24;

  private final int phi;

  /** The entries that have arrived since the last rollback. */
  private final BitSet arrived = new BitSet();

  RepeatedRollback(int phi) {
    this.phi = phi;
  }

  @Override
  public void send(Envelope original, Consumer<Envelope> out) {
    out.accept(Rewrites.ack(original, this::lowered));
  }

  private Ack lowered(Ack original) {
    int claim = arrived.nextClearBit(1) - 1;
    if (claim >= original.held()) {
      arrived.clear();
      return original;
    }
    return new Ack(claim, claim, arrived.get(claim + 1, claim + 1 + phi).toLongArray());
  }

  @Override
  public boolean accepts(Envelope in) {
    Frame frame = Messages.frame(in.message());
    if (frame != null && frame.last() < MAX_SEQUENCE) {
      arrived.set((int) frame.first(), (int) frame.last() + 1);
    }
    return true;
  }
}
