package io.picsou.core.protocol;

/**
 * A sender's path to one receiver.
 *
 * @param roundTripNanos the smoothed time from sending entries on this path until a quorum has
 *     acknowledged their arrival, or 0 before the first sample
 * @param windowBytes the congestion window, before compression
 * @param avoided whether the receiver is silent, or the path is in backoff after a loss
 */
public record PathStatus(
    long roundTripNanos, long windowBytes, long inFlightBytes, boolean avoided) {}
