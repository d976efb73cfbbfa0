package io.picsou.standby.planner;

/**
 * The four connectors that replicate in one direction, as the workers report them. Immutable.
 *
 * @param atSource the state of the two connectors on the source's side
 * @param atTarget the state of the two connectors on the target's side
 * @param link the link ID of the connectors on the target's side, or empty unless both of those are
 *     registered
 * @param baseRevision the source revision before the link's first entry, or 0 if it is not known
 * @param replacing whether the sink may overwrite foreign keys. Releases without role records allow
 *     that only during the first copy
 * @param backlog what the topics hold. It is observed only for a promotion without the source
 * @param problem the message that explains {@code UNREACHABLE} or {@code FOREIGN}, and otherwise
 *     empty
 * @param restorable whether some are missing, and can be registered again for the link of the
 *     target's checkpoint
 */
public record Connectors(
    Presence atSource,
    Presence atTarget,
    String link,
    long baseRevision,
    boolean replacing,
    Backlog backlog,
    String problem,
    boolean restorable) {
  /**
   * What is known about the topics of a link.
   *
   * @param received the last entry in the target's topic, or 0 if that is unknown or left to a
   *     drain
   * @param sourceRevision the highest revision of the source in either topic, or 0
   * @param failsOnRestore whether the source connector has, or is presumed to have, {@code
   *     etcd.on.restore=fail}
   * @param wentBack whether an entry after the checkpoint has a lower revision than the checkpoint
   */
  public record Backlog(
      long received, long sourceRevision, boolean failsOnRestore, boolean wentBack) {
    public static final Backlog UNKNOWN = new Backlog(0, 0, false, false);
  }

  /** The observation of a command that does not manage connectors. */
  public static final Connectors UNMANAGED =
      new Connectors(
          Presence.UNMANAGED, Presence.UNMANAGED, "", 0, false, Backlog.UNKNOWN, "", false);

  /**
   * The observation of a promotion after its fence or without a drain, which must not wait for any
   * worker.
   */
  public static final Connectors UNOBSERVED =
      new Connectors(
          Presence.UNOBSERVED, Presence.UNOBSERVED, "", 0, false, Backlog.UNKNOWN, "", false);

  /** Which of one side's two connectors are registered. */
  public enum Presence {
    UNMANAGED,
    UNOBSERVED,
    UNREACHABLE,
    /** Their names are taken by another pair, or another connector writes to the cluster. */
    FOREIGN,
    NONE,
    ONE,
    BOTH
  }

  public Connectors withBacklog(Backlog known) {
    return new Connectors(
        atSource, atTarget, link, baseRevision, replacing, known, problem, restorable);
  }

  public Connectors asRestorable() {
    return new Connectors(
        atSource, atTarget, link, baseRevision, replacing, backlog, problem, true);
  }

  public boolean areManaged() {
    return atTarget != Presence.UNMANAGED;
  }

  /** Returns whether all four are registered and belong to one link. */
  public boolean areComplete() {
    return atSource == Presence.BOTH && atTarget == Presence.BOTH && !link.isEmpty();
  }

  /** Returns whether the target's workers lack a connector, so that its topic cannot be drained. */
  public boolean areMissingAtTarget() {
    return atTarget == Presence.NONE || atTarget == Presence.ONE;
  }

  /** Returns whether at least one side is in the given state. */
  boolean eitherSideIs(Presence presence) {
    return atSource == presence || atTarget == presence;
  }

  /** Returns whether any of the four connectors is registered. */
  boolean exist() {
    return eitherSideIs(Presence.ONE) || eitherSideIs(Presence.BOTH);
  }
}
