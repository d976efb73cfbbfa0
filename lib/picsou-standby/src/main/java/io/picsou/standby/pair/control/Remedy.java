package io.picsou.standby.pair.control;

/** How a {@link LinkRepair} lets a link resume at the standby's checkpoint. */
enum Remedy {
  /** The sources go back to the checkpoint in their present topics. */
  REWIND,
  /** They do so as far as they can, and a snapshot at full speed follows. */
  SNAPSHOT,
  /** A handover moves the link to new topics. */
  NEW_TOPICS,
  /** The link continues as it was. */
  REFUSE;

  /** Why the link is stopped. */
  enum Need {
    /** The pair file asks for new topics, and no damage is known. */
    CHANGE,
    /** The link is damaged, and its topics are unusable or do not fit the pair file. */
    REPLACEMENT,
    /** Entries may be lost, but the topics can continue. */
    LOSS,
    /** The same, but the workers forbid a change of offsets. */
    LOSS_WITH_FIXED_OFFSETS,
    /** The link stands still where it was last repaired, as in a network partition. */
    REPEATED_STALL
  }

  /** What a drain has left in the topics. */
  enum Backlog {
    NONE,
    /** The link has not delivered all of the primary's topic. */
    UNDELIVERED,
    /** The drain has failed, but the standby's topic has nothing more to apply. */
    LOST,
    /** The sink runs, but has no partition to report on, as when its topic was deleted. */
    SILENT,
    /** The sink does not reach the end of its topic for another reason. */
    STUCK,
    /** The topic is intact, but a worker cannot decompress it. */
    UNDECODABLE,
    /** The sink has failed for a reason that other topics would not end. */
    BLOCKED
  }

  /**
   * Chooses the remedy.
   *
   * <ul>
   *   <li>A blocked sink is refused, because other topics would not help.
   *   <li>A planned change is refused unless it leaves the standby complete.
   *   <li>After a loss, the topics are kept if they may have the only copy of an entry, or if the
   *       sink could not read them. Those entries can still keep the standby complete.
   *   <li>With fixed offsets, a handover would stop halfway.
   *   <li>A network partition looks like a loss, and must not cost new topics in each run.
   * </ul>
   *
   * @param canReplay whether the primary can supply every entry after the checkpoint again.
   *     Otherwise the old topics may have the only copy
   */
  static Remedy choose(Need need, Backlog backlog, boolean canReplay) {
    if (backlog == Backlog.BLOCKED || (backlog == Backlog.UNDECODABLE && !canReplay)) {
      return REFUSE;
    }
    boolean isEmpty = backlog == Backlog.NONE || backlog == Backlog.LOST;
    return switch (need) {
      case CHANGE -> isEmpty || (canReplay && backlog != Backlog.STUCK) ? NEW_TOPICS : REFUSE;
      case REPLACEMENT -> NEW_TOPICS;
      case LOSS -> canReplay && (isEmpty || backlog == Backlog.UNDELIVERED) ? NEW_TOPICS : SNAPSHOT;
      case LOSS_WITH_FIXED_OFFSETS -> SNAPSHOT;
      case REPEATED_STALL -> canReplay ? REWIND : SNAPSHOT;
    };
  }
}
