package io.picsou.sim.byzantine;

import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import java.util.function.Consumer;

/**
 * Pretends to have rolled back to the start, and acknowledges the backfill. Once it has caught up,
 * it rolls back again.
 */
final class RepeatedRollback implements ByzantineBehavior {
  private static final long[] NO_BITS = {};

  private long claim;

  @Override
  public void send(Envelope original, Consumer<Envelope> out) {
    out.accept(Rewrites.ack(original, this::lowered));
  }

  private Ack lowered(Ack original) {
    long reported = Math.min(claim, original.durable());
    if (claim >= original.durable()) {
      claim = 0;
    }
    return new Ack(reported, reported, NO_BITS);
  }

  @Override
  public boolean accepts(Envelope in) {
    if (in.message() instanceof Message.Data data && data.frame().first() <= claim + 1) {
      claim = Math.max(claim, data.frame().last());
    }
    return true;
  }
}
