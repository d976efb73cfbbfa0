package io.picsou.sim.liar;

/** What a lie is about, which decides what it may cost. */
public enum BehaviorKind {
  /** Acknowledgments only: up to r such liars cause no resend at all. */
  ACKS,
  /** Acknowledgments that are taken back: senders help again, within bounds. */
  ROLLBACKS,
  /** What is gone from a sender's log, and where snapshots start. */
  GAPS,
  /** Something is withheld, repeated or unusable: others have to step in. */
  OMISSIONS,
  /** Well-formed entries that were never committed: takes vouchers or commit proofs to survive. */
  FORGERIES
}
