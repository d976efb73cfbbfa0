package io.picsou.standby.planner;

/** What the operator asks for. */
public sealed interface Request {
  /** See {@link PromoteLost}. */
  default boolean skipsDrain() {
    return false;
  }

  /**
   * Makes the target a standby of the source, or resumes replication to it.
   *
   * @param trigger why the command runs
   * @param discardedEpoch the epoch or ID of the target's promotion that the operator gives up, or
   *     0 for none
   */
  record Replicate(Consent consent, Trigger trigger, long discardedEpoch) implements Request {}

  /** Promotes the target without losing any write of the source. */
  record Switch() implements Request {}

  /**
   * Promotes the target without the source.
   *
   * @param allowIncomplete whether to promote an incomplete copy, or one with unapplied entries
   * @param skipsDrain whether to leave the entries in transit unapplied, without asking any worker
   */
  record PromoteLost(boolean allowIncomplete, boolean skipsDrain) implements Request {
    public PromoteLost(boolean allowIncomplete) {
      this(allowIncomplete, false);
    }
  }

  /** Which writes in the target may be saved to a rescue file and overwritten. */
  enum Consent {
    /** No write may be overwritten. */
    NONE,
    /** The writes of an old primary that were lost in a promotion may be overwritten. */
    LOST,
    /** Any write may be overwritten. */
    REPLACE
  }

  /** Why replication is requested. */
  enum Trigger {
    /** Resume from the checkpoint if possible. */
    START,
    /** Resume from the checkpoint, but never begin a new copy. */
    CATCH_UP,
    /** Begin a new copy in any case. */
    NEW_COPY,
    /** A running mirror has found that its source was restored or wiped. */
    SOURCE_RESTORED
  }
}
