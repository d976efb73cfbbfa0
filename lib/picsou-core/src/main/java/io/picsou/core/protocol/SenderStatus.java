package io.picsou.core.protocol;

import java.util.List;

/**
 * The state of one sender's congestion control and loss recovery (docs/protocol.md, section 6).
 *
 * @param paths its paths, indexed by receiver
 * @param avoidedSenders the senders whose stripes it shares with the others, in ascending order
 * @param prioritizedReceivers the receivers for whose catch-ups it limits new entries
 */
public record SenderStatus(
    List<PathStatus> paths, List<Integer> avoidedSenders, List<Integer> prioritizedReceivers) {}
