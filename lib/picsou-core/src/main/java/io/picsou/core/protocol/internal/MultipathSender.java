package io.picsou.core.protocol.internal;

import io.picsou.core.protocol.SenderProtocol;

/** What the transport needs from a sender of the PICSOU strategy, beyond the public interface. */
public interface MultipathSender extends SenderProtocol {
  /**
   * The newest version of the rule that assigns entries to senders. Releases up to 1.1.0 have 1.
   */
  int STRIPE_VERSION = 2;

  /**
   * Reports the lowest stripe version among a receiver and the senders that are connected to it
   * (docs/protocol.md, section 3). For a receiver that has disconnected, report {@link
   * #STRIPE_VERSION}, which is also assumed until the first report.
   */
  void onStripeVersion(int receiver, int version, long nowNanos);

  /** Returns a snapshot of what this sender knows about its paths and the other senders. */
  SenderStatus status(long nowNanos);

  /** Returns the stake of the receivers that must acknowledge an entry. */
  long quackStake();

  /**
   * Reports that the connection to a receiver has ended, so that no message on it can still arrive.
   */
  void onDisconnected(int receiver, long nowNanos);
}
