package io.picsou.sim.byzantine;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import java.util.function.Consumer;

/**
 * How a Byzantine replica deviates from the protocol. It intercepts the input and output of a
 * correct protocol instance.
 */
interface ByzantineBehavior {
  /** Sends any number of messages in place of the one that a correct replica would send. */
  void send(Envelope original, Consumer<Envelope> out);

  /** Returns the entries that the replica uses in place of those in its log. */
  default Frame read(Frame original) {
    return original;
  }

  /** Returns whether an incoming message is passed to the protocol instance. */
  default boolean accepts(Envelope in) {
    return true;
  }
}
