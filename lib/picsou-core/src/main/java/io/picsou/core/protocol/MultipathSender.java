package io.picsou.core.protocol;

/** What the transport needs from a sender of the PICSOU strategy, beyond the public interface. */
public interface MultipathSender extends SenderProtocol {
  /** The version of the rule that assigns entries to senders. All replicas must have the same. */
  int STRIPE_VERSION = 2;

  /** Returns a snapshot of what this sender knows about its paths and the other senders. */
  SenderStatus status(long nowNanos);

  /** Returns the stake of the receivers that must acknowledge an entry. */
  long quackStake();

  /**
   * Reports that the connection to a receiver has ended, so that no message on it can still arrive.
   */
  void onDisconnected(int receiver, long nowNanos);
}
