package io.picsou.rsm.etcd.internal.planner;

/**
 * The four connectors that replicate in one direction, as the workers report them. Immutable.
 *
 * @param atSource the two connectors beside the cluster that is read
 * @param atTarget the two connectors beside the cluster that is written
 * @param link their link ID; empty unless both ends have the same one
 * @param baseRevision the source revision before the link's first entry; 0 if it is not known
 * @param replacing whether a release without role records is still making its first copy
 * @param problem why workers are unreachable or connectors are foreign; empty otherwise
 */
public record Connectors(
    Presence atSource,
    Presence atTarget,
    String link,
    long baseRevision,
    boolean replacing,
    String problem) {

  /** For commands that do not manage connectors. */
  public static final Connectors UNMANAGED =
      new Connectors(Presence.UNMANAGED, Presence.UNMANAGED, "", 0, false, "");

  /** Which of one side's two connectors are registered. */
  public enum Presence {
    UNMANAGED,
    UNREACHABLE,
    /** Their names are taken by another pair, or another connector writes to the cluster. */
    FOREIGN,
    NONE,
    ONE,
    BOTH
  }

  public boolean areManaged() {
    return atTarget != Presence.UNMANAGED;
  }

  /** Whether all four are registered and belong to one link. */
  public boolean areComplete() {
    return atSource == Presence.BOTH && atTarget == Presence.BOTH && !link.isEmpty();
  }

  boolean are(Presence presence) {
    return atSource == presence || atTarget == presence;
  }

  boolean exist() {
    return are(Presence.ONE) || are(Presence.BOTH);
  }
}
