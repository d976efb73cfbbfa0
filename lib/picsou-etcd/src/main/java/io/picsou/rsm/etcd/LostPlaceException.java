package io.picsou.rsm.etcd;

import io.picsou.rsm.RsmException;

/**
 * Reading cannot go on behind the last revision that was read: what follows was compacted, or the
 * history has changed because the cluster was restored, wiped or replaced.
 */
public final class LostPlaceException extends RsmException {
  private static final long serialVersionUID = 1L;

  /** How the reason ends if the history was rewritten. */
  public static final String REWRITTEN = "restored or wiped";

  private final String reason;
  private final boolean sameCluster;

  public LostPlaceException(String reason, String message) {
    this(reason, message, true);
  }

  public LostPlaceException(String reason, String message, boolean sameCluster) {
    super(message, false, null);
    this.reason = reason;
    this.sameCluster = sameCluster;
  }

  /** Whether a snapshot of the same cluster can take the place of what is missing. */
  boolean isSameCluster() {
    return sameCluster;
  }

  /** Whether the revision that was asked for is still to come, as far as the member knows. */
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
