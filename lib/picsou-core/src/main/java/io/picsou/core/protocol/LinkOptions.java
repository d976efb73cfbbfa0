package io.picsou.core.protocol;

import java.time.Duration;

/**
 * The settings of a link that the protocol itself needs. Both ends should agree on {@code phi} and
 * {@code acks}. The senders must agree on {@code stripe}, {@code stripeBytes} and {@code phi}.
 *
 * @param stripe the maximum number of entries in a stripe; 1 gives the paper's k mod n. It is
 *     rounded down to a power of two, and limited so that one stripe of every sender fits into
 *     {@code phi} entries.
 * @param stripeBytes the nominal size of a stripe of several entries, rounded down to a power of
 *     two
 * @param phi how many entries after the cumulative position an acknowledgment describes; at least 0
 * @param acks whether receivers acknowledge entries once they are durable, or once they are in
 *     memory
 * @param sendWindowBytes the limit for entries that a sender holds and that are not QUACKed yet;
 *     one entry always fits
 * @param receiveWindowBytes the limit for entries that a receiver holds and has not delivered yet;
 *     at least twice the send window
 * @param retentionBytes how much a replica retains for lagging receivers, in addition to its window
 * @param ackInterval the interval between a receiver's acknowledgments while its state changes
 * @param minReorderWindow the minimum time before a missing entry can count as lost
 * @param maxReorderWindow the maximum of that time, and the longest interval between probes
 */
public record LinkOptions(
    int stripe,
    int stripeBytes,
    int phi,
    Acks acks,
    long sendWindowBytes,
    long receiveWindowBytes,
    long retentionBytes,
    Duration ackInterval,
    Duration minReorderWindow,
    Duration maxReorderWindow) {

  /** What an acknowledgment stands for (docs/protocol.md, section 5). */
  public enum Acks {
    /** The entry survives the receiver's own crash. */
    DURABLE,
    /**
     * The entry has arrived in memory. This is what the paper's prototype does, and is meant for
     * benchmarks.
     */
    MEMORY
  }

  /** The largest φ. */
  public static final int MAX_PHI = 1 << 20;

  public LinkOptions {
    require(stripe >= 1, "stripe " + stripe + " must be at least 1");
    require(stripeBytes >= 1, "stripe bytes " + stripeBytes + " must be at least 1");
    require(phi >= 0 && phi <= MAX_PHI, "phi " + phi + " must be within 0 and " + MAX_PHI);
    require(sendWindowBytes > 0, "the send window must be positive");
    require(receiveWindowBytes > 0, "the receive window must be positive");
    require(
        sendWindowBytes <= roomFor(receiveWindowBytes),
        ("the receive window of %s B must be at least twice the send window of %s B; otherwise"
                + " entries after a gap could be dropped and resent forever")
            .formatted(receiveWindowBytes, sendWindowBytes));
    require(retentionBytes >= 0, "the retention must not be negative");
    require(ackInterval.toNanos() > 0, "the ack interval must be positive");
    require(minReorderWindow.toNanos() > 0, "the reorder window must be positive");
    require(
        maxReorderWindow.compareTo(minReorderWindow) >= 0,
        "the longest reorder window must not be below the shortest");
  }

  /**
   * Returns the largest send window that a receive window allows. A receiver reserves half of its
   * window for the entries that are due next. The entries in flight must fit into the other half,
   * or they would be dropped and resent repeatedly after every gap.
   */
  public static long roomFor(long receiveWindowBytes) {
    return receiveWindowBytes / 2;
  }

  /** The defaults. */
  public static LinkOptions defaults() {
    return new LinkOptions(
        2_048,
        256 << 10,
        1 << 18,
        Acks.DURABLE,
        32L << 20,
        64L << 20,
        32L << 20,
        Duration.ofMillis(2),
        Duration.ofMillis(100),
        Duration.ofSeconds(5));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
