package io.picsou.sim.net;

/**
 * How a faulty replica delays or omits messages, without forging any.
 *
 * @param strength milliseconds or percent, as the kind describes; 0 if it uses neither
 */
public record Impairment(Kind kind, int strength) {
  /** The kinds apply to either side, unless they name one. */
  public enum Kind {
    /** It neither sends nor receives anything. */
    DEAD,
    /** Its entries are late by this many milliseconds. */
    LATE,
    /** Like {@link #LATE}, but on time for half a second in eight, to keep its minimum RTT low. */
    MOSTLY_LATE,
    /** Its messages without entries are late by this many milliseconds. */
    LATE_CONTROL,
    /** It omits this percentage of its messages with entries. */
    OMIT,
    /** It omits this percentage of its messages without entries. */
    OMIT_CONTROL,
    /** It sends entries to only one receiver. */
    ONE_RECEIVER,
    /** It sends only the first entry of each frame. */
    FIRST_ENTRY,
    /** Entries on its paths between the clusters are reported as arriving, but never arrive. */
    TRICKLE,
    /** A receiver is cut from its peers, but not from the senders. */
    CUT,
    /** Its paths have this percentage of their bandwidth. This requires {@link Lines}. */
    SLOW
  }

  @Override
  public String toString() {
    return strength == 0 ? kind.name() : kind + " " + strength;
  }
}
