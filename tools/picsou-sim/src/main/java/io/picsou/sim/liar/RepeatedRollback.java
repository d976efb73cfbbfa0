package io.picsou.sim.liar;

import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import java.util.function.Consumer;

/**
 * Claims to have nothing, and acknowledges what it is sent to help it. Once it has claimed to have
 * everything it claims to have nothing again.
 */
final class RepeatedRollback implements ByzantineBehavior {
  private static final long[] NO_BITS = {};

  private long claim;

  @Override
  public void tell(Envelope truth, Consumer<Envelope> out) {
    out.accept(Rewrites.ack(truth, this::lowered));
  }

  private Ack lowered(Ack truth) {
    long told = Math.min(claim, truth.durable());
    if (claim >= truth.durable()) {
      claim = 0;
    }
    return new Ack(told, told, NO_BITS);
  }

  @Override
  public boolean hears(Envelope in) {
    if (in.message() instanceof Message.Data data && data.frame().first() <= claim + 1) {
      claim = Math.max(claim, data.frame().last());
    }
    return true;
  }
}
