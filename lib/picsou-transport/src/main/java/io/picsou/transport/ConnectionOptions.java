package io.picsou.transport;

import io.picsou.core.entry.EntryCodec;
import java.time.Duration;

/**
 * How connections are opened, monitored and reopened.
 *
 * @param connectTimeout the timeout for a new connection, including its handshake
 * @param keepAlive the idle time after which a connection is pinged; it is at least 10 s for the
 *     end that dials
 * @param keepAliveTimeout the timeout for the response to a ping, after which the connection is
 *     closed; any byte from the peer counts as a response
 * @param reconnectMin the backoff before the first attempt to reconnect; it doubles up to {@code
 *     reconnectMax}, with jitter
 * @param reconnectMax the maximum backoff, which also applies after a refused handshake
 * @param flowWindowBytes the bytes that one connection may have in flight
 * @param maxMessageBytes the largest batch that is accepted; the largest entry must fit
 * @param compression whether the endpoint offers zstd. A sender compresses its batches if it and
 *     the receiver both do
 * @param bandwidthLimit the bytes per second that all senders of the link may write together, or 0
 *     for no limit. Each sender gets a share in proportion to its stake
 */
public record ConnectionOptions(
    Duration connectTimeout,
    Duration keepAlive,
    Duration keepAliveTimeout,
    Duration reconnectMin,
    Duration reconnectMax,
    int flowWindowBytes,
    int maxMessageBytes,
    boolean compression,
    long bandwidthLimit) {

  /**
   * The smallest valid message limit: the largest entry, plus the control messages in its batch.
   */
  public static final int MIN_MESSAGE_BYTES = EntryCodec.MAX_ENTRY_BYTES + (1 << 20);

  public ConnectionOptions {
    Checks.positive(connectTimeout, "the connect timeout");
    Checks.positive(keepAlive, "the keep-alive time");
    Checks.positive(keepAliveTimeout, "the keep-alive timeout");
    Checks.positive(reconnectMin, "the reconnect backoff");
    Checks.require(
        reconnectMax.compareTo(reconnectMin) >= 0,
        "the maximum reconnect backoff must not be below the minimum");
    Checks.require(bandwidthLimit >= 0, "the bandwidth limit must not be negative");
    Checks.require(flowWindowBytes >= 1 << 16, "the flow window must be at least 65536 bytes");
    Checks.require(
        maxMessageBytes >= MIN_MESSAGE_BYTES,
        "the message limit must be at least " + MIN_MESSAGE_BYTES + " bytes");
  }

  /** Returns a copy that offers compression, or does not. */
  public ConnectionOptions withCompression(boolean other) {
    return new ConnectionOptions(
        connectTimeout,
        keepAlive,
        keepAliveTimeout,
        reconnectMin,
        reconnectMax,
        flowWindowBytes,
        maxMessageBytes,
        other,
        bandwidthLimit);
  }

  /** Returns a copy with another bandwidth limit. */
  public ConnectionOptions withBandwidthLimit(long other) {
    return new ConnectionOptions(
        connectTimeout,
        keepAlive,
        keepAliveTimeout,
        reconnectMin,
        reconnectMax,
        flowWindowBytes,
        maxMessageBytes,
        compression,
        other);
  }

  /** Returns the defaults. The flow window holds several of the largest batches. */
  public static ConnectionOptions defaults() {
    return new ConnectionOptions(
        Duration.ofSeconds(5),
        Duration.ofSeconds(10),
        Duration.ofSeconds(5),
        Duration.ofMillis(100),
        Duration.ofSeconds(5),
        16 << 20,
        MIN_MESSAGE_BYTES,
        /* compression= */ true,
        0);
  }
}
