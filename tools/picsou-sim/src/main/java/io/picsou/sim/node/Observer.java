package io.picsou.sim.node;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;

/** Observes the replicas. Each method is called from within the event that it reports. */
public interface Observer {
  /** A replica sends a message; the envelope names its destination. */
  default void sent(Node<?> from, Envelope out) {}

  /** A replica that is up receives a message; the envelope names its origin. */
  default void received(Node<?> at, Envelope in) {}

  /** A receiver delivers a run. */
  default void delivered(ReceiverNode at, Frame run) {}

  /** A receiver skips an inclusive range of entries. */
  default void skipped(ReceiverNode at, long first, long last) {}

  /** A replica accuses another. */
  default void accused(Node<?> by, Evidence evidence) {}

  /** A replica comes up, for the first time or again. */
  default void started(Node<?> node) {}

  /** A replica has stopped, and only its durable state remains. */
  default void stopped(Node<?> node) {}

  /** A replica is done with an event. */
  default void settled(Node<?> node) {}
}
