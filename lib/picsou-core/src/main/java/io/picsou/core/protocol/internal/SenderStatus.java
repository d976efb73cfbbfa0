package io.picsou.core.protocol.internal;

import java.util.List;

/**
 * The state of one sender's congestion control and loss recovery (docs/protocol.md, section 6).
 *
 * @param stripeVersion the version of the rule by which it assigns entries to senders
 * @param paths its paths, indexed by receiver
 * @param avoidedSenders the senders whose stripes it shares with the others, in ascending order
 */
public record SenderStatus(int stripeVersion, List<Path> paths, List<Integer> avoidedSenders) {
  /**
   * The path to one receiver.
   *
   * @param roundTripNanos the smoothed time from sending entries on this path until a quorum has
   *     acknowledged their arrival, or 0 before the first sample
   * @param windowBytes the congestion window, before compression
   * @param avoided whether the receiver is silent, or the path is in backoff after a loss
   */
  public record Path(long roundTripNanos, long windowBytes, long inFlightBytes, boolean avoided) {}
}
