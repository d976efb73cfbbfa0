package io.picsou.core.protocol;

/**
 * The total numbers of messages that were dropped because they belong to another epoch
 * (docs/protocol.md, section 8). They are not protocol violations, because replicas switch
 * configurations at different times.
 *
 * @param staleMessages messages from replicas with an older configuration
 * @param aheadMessages messages from replicas with a newer configuration; this replica should be
 *     reconfigured
 */
public record EpochCounters(long staleMessages, long aheadMessages) {
  /** Nothing was dropped. */
  public static final EpochCounters ZERO = new EpochCounters(0, 0);

  /** Returns these counters with one more dropped message. */
  public EpochCounters plus(Epochs theirs, Epochs mine) {
    return theirs.isNewerThan(mine)
        ? new EpochCounters(staleMessages, aheadMessages + 1)
        : new EpochCounters(staleMessages + 1, aheadMessages);
  }
}
