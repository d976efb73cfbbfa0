package io.picsou.sim.check;

import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.SenderNode;
import java.util.BitSet;

/**
 * Checks that each replica stays within its windows, and that a sender holds all entries that are
 * not QUACKed. It samples events, because the check is expensive.
 */
public final class MemoryChecker extends Checker {
  /** One in this many events is checked. */
  private static final int PERIOD = 101;

  /** Each window accepts one frame of any size in addition to its limit. */
  private final long frameBytes;

  private long events;
  private long held;
  private long mostHeld;

  MemoryChecker(History history) {
    super(history);
    int longest = history.scenario().setup().nodeOptions().runLength();
    this.frameBytes = longest * history.log().longestBytes();
  }

  /** Returns the peak size of the entries that one replica held. */
  public long mostBytes() {
    return mostHeld;
  }

  @Override
  public void settled(Node<?> node) {
    if (++events % PERIOD == 0 && node.correct()) {
      check(node);
    }
  }

  private void check(Node<?> node) {
    BitSet sequences = new BitSet();
    held = 0;
    HeldFrames.visit(
        node.protocol(),
        frame -> {
          held += frame.sizeBytes();
          sequences.set((int) frame.first(), (int) frame.last() + 1);
        });
    mostHeld = Math.max(mostHeld, held);
    long limit = windowBytes(node.peer().side()) + 2 * frameBytes;
    require(held <= limit, "%s holds %d B, its windows allow %d B", node.peer(), held, limit);
    if (node instanceof SenderNode sender) {
      long quacked = sender.protocol().quacked();
      long missing = sequences.nextClearBit((int) quacked + 1);
      require(
          missing > sender.protocol().offered(),
          "%s has dropped entry %d, but the QUACK is at %d",
          node.peer(),
          missing,
          quacked);
    }
  }

  private long windowBytes(Side side) {
    LinkOptions options = history.options();
    if (side == Side.SENDING && history.strategy() == Strategy.PICSOU) {
      // The buffers of all catch-ups together have the size of one more send window.
      long catchUpBytes = options.sendWindowBytes() + history.receivers().size() * frameBytes;
      return options.sendWindowBytes() + options.retentionBytes() + catchUpBytes;
    }
    return options.retentionBytes()
        + (side == Side.SENDING ? options.sendWindowBytes() : options.receiveWindowBytes());
  }
}
