package io.picsou.core.protocol;

import java.util.List;

/**
 * A difference between logs that no majority settles. It is no evidence against any one sender.
 *
 * @param sequence the entry near which the logs differ
 * @param senders their IDs, in ascending order
 * @param outvoted those among them whose votes do not count, because they have differed before
 */
public record Dispute(
    long sequence, List<Integer> senders, List<Integer> outvoted, DisputeKind kind) {
  public boolean isReplacement() {
    return kind == DisputeKind.REPLACEMENT;
  }
}
