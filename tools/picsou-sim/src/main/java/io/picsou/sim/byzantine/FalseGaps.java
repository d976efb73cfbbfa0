package io.picsou.sim.byzantine;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reports to every receiver that its first missing entry is unavailable, and lists invented
 * snapshot starts.
 */
final class FalseGaps implements ByzantineBehavior {
  /** The number of invented snapshot starts. */
  private static final int STARTS = 100;

  private final Map<Peer, Long> held = new HashMap<>();
  private final int stride;

  FalseGaps(int stride) {
    this.stride = stride;
  }

  @Override
  public void send(Envelope original, Consumer<Envelope> out) {
    long lacks = held.getOrDefault(original.peer(), 0L) + 1;
    long[] starts = new long[STARTS];
    for (int i = 0; i < STARTS; i++) {
      starts[i] = lacks + 1 + (long) i * stride;
    }
    out.accept(original);
    if (original.message() instanceof Message.Probe sent) {
      out.accept(
          Rewrites.message(
              original, new Message.Probe(sent.quacked(), sent.offered(), lacks, starts)));
    }
  }

  @Override
  public boolean accepts(Envelope in) {
    if (in.message() instanceof Message.Acknowledge acknowledge) {
      held.put(in.peer(), acknowledge.ack().held());
    }
    return true;
  }
}
