package io.picsou.standby.planner;

/** Why a request is refused. */
public enum Refusal {
  SOURCE_UNREACHABLE,
  TARGET_UNREACHABLE,
  WORKERS_UNREACHABLE,
  /** The connector names, or the target, are in use by another pair. */
  FOREIGN_CONNECTORS,
  /** Both clusters were promoted, and neither promotion descends from the other. */
  SPLIT_BRAIN,
  /** The target was promoted, and the source does not descend from a later promotion. */
  TARGET_IS_PRIMARY,
  /** The same, for a part of the keys. */
  RANGE_IS_PRIMARY,
  /** The target's role is in a record that the user may not read. */
  TARGET_HIDDEN,
  /** A planned switch has already moved the source's clients to a third cluster. */
  SOURCE_DEMOTED,
  /** The source of a planned switch is a standby that is incomplete, or still replicated to. */
  SOURCE_IS_STANDBY,
  /** The source was promoted, and the target is not its standby. */
  SOURCE_IS_PRIMARY,
  /** The source is a standby of the target, or was demoted. */
  SOURCE_NOT_PRIMARY,
  /** The source's promotion was interrupted. */
  SOURCE_PROMOTING,
  /** The source is an incomplete copy of the target. */
  SOURCE_INCOMPLETE,
  /** The source has lost history that the target has. */
  SOURCE_OUTDATED,
  /** Replication back to the old primary would cover keys that were never replicated from it. */
  WIDER_SCOPE,
  /** These clusters already replicate other keys under the same side names. */
  OTHER_SCOPE,
  /** Another mirror or sink writes to the target. */
  OTHER_UPSTREAM,
  /** The target has writes that the source never had. */
  TARGET_DIVERGED,
  /** The target is the primary already, but lacks writes of the source. */
  SOURCE_DIVERGED,
  /** The target is not a standby that this command can promote. */
  NOT_A_STANDBY,
  /** The target's copy of the source is incomplete. */
  TARGET_INCOMPLETE,
  /** The target was restored from a backup that is older than the link which has newer data. */
  TARGET_OUTDATED,
  /** The target's topic has entries, but its sink is gone, or applying them could delete data. */
  UNAPPLIED_ENTRIES,
  /** The target's connectors cannot apply the entries that they have received. */
  CANNOT_DRAIN
}
