package io.picsou.core.protocol.internal;

import java.util.List;

/**
 * A difference between logs that a vote cannot settle. It is no evidence against any one sender.
 *
 * @param sequence the entry at or shortly after which the logs differ
 * @param senders their IDs, in ascending order
 * @param isReplacement if true, the senders agree with each other, but contradict a digest that was
 *     agreed before. If false, they contradict each other, and too few agree to outvote the rest
 */
public record Dispute(long sequence, List<Integer> senders, boolean isReplacement) {}
