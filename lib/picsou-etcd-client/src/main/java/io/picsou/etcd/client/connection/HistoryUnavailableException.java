package io.picsou.etcd.client.connection;

import io.picsou.rsm.RsmException;

/**
 * Thrown when a revision cannot be read: it was compacted, or the history has changed because the
 * cluster was restored, wiped or replaced. A reader cannot resume from its offset, and needs a
 * snapshot.
 */
public class HistoryUnavailableException extends RsmException {
  private static final long serialVersionUID = 1L;

  /** The ending of a {@link #reason} that indicates a rewritten history. */
  public static final String REWRITTEN = "restored or wiped";

  private final String reason;
  private final boolean sameCluster;

  public HistoryUnavailableException(String reason, String message) {
    this(reason, message, true);
  }

  public HistoryUnavailableException(String reason, String message, boolean sameCluster) {
    super(message, false, null);
    this.reason = reason;
    this.sameCluster = sameCluster;
  }

  /**
   * Returns whether the cluster is still the same one, so that a snapshot of it can replace the
   * missing history.
   */
  public boolean isSameCluster() {
    return sameCluster;
  }

  /** Returns whether the member has not reached the requested revision yet. */
  public boolean isAhead() {
    return reason.contains("future revision");
  }

  /** Whether the cluster has lost revisions that were read, as opposed to compacting them. */
  public boolean isHistoryRewritten() {
    return !sameCluster || reason.endsWith(REWRITTEN);
  }

  /** What happened, in a few words. */
  public String reason() {
    return reason;
  }
}
