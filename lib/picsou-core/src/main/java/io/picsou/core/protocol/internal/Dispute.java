package io.picsou.core.protocol.internal;

import java.util.List;

/**
 * Senders whose logs differ from each other, while too few agree to outvote the others. It is no
 * evidence against any one of them.
 *
 * @param sequence the first entry that the receiver cannot deliver
 * @param senders their IDs, in ascending order
 */
public record Dispute(long sequence, List<Integer> senders) {
  /** A receiver that counts vouchers. */
  public interface Observer {
    /** Returns the dispute that has stopped delivery, or null. */
    Dispute dispute();
  }
}
