package io.picsou.sim.byzantine;

/**
 * The categories of Byzantine behavior. The category determines how much extra traffic the checkers
 * allow.
 */
public enum BehaviorKind {
  /** False acknowledgments. From a stake of at most r, they cause no resends. */
  ACKS,
  /** Withdrawn acknowledgments. They cause a bounded backfill. */
  ROLLBACKS,
  /** False reports about unavailable entries and snapshot starts. */
  GAPS,
  /** Withheld, duplicated or unusable messages. Other replicas must take over. */
  OMISSIONS,
  /** Well-formed entries that were never committed. Only vouching or commit proofs detect them. */
  FORGERIES
}
