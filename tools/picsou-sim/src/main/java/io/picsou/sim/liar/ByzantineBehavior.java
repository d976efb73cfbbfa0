package io.picsou.sim.liar;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import java.util.function.Consumer;

/** How a liar departs from the protocol: what it really sends where a correct one would send. */
interface ByzantineBehavior {
  /**
   * Sends something else, more, or nothing in place of a true message.
   *
   * @param out takes what is sent
   */
  void send(Envelope original, Consumer<Envelope> out);

  /** What the liar reads where its log has these entries. */
  default Frame read(Frame original) {
    return original;
  }

  /** Whether the liar's correct half gets to see an incoming message. */
  default boolean accepts(Envelope in) {
    return true;
  }
}
