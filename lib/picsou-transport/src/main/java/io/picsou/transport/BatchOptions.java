package io.picsou.transport;

import io.picsou.core.pace.BatchLimit;
import io.picsou.transport.loop.LingerTime;
import java.time.Duration;

/**
 * How the messages to one peer are batched and bounded.
 *
 * @param batchBytes the maximum size of the entries in a batch; a larger entry is sent in its own
 *     batch. Unless it is below the default, a fast connection raises it to at most 4.5 MiB
 * @param linger how long a busy endpoint collects messages before it processes them and sends
 *     again; with zero it processes them at once, in smaller batches. The time is scaled up if the
 *     endpoint has many peers, or the process has many endpoints per CPU
 * @param queueBytes the guaranteed size of the send queue to each peer. A queue may grow larger
 *     while all queues together fit into the send window; beyond that, entries are dropped and
 *     resent later
 */
public record BatchOptions(int batchBytes, Duration linger, long queueBytes) {
  public BatchOptions {
    Checks.require(batchBytes > 0, "the batch size must be positive");
    Checks.require(
        !linger.isNegative() && linger.compareTo(LingerTime.MAX) <= 0,
        "the linger time must be 0 to " + LingerTime.MAX.toMillis() + " ms");
    Checks.require(
        queueBytes >= batchBytes, "the queue to a peer must have room for at least one batch");
  }

  /** Returns the defaults. */
  public static BatchOptions defaults() {
    return new BatchOptions(BatchLimit.DEFAULT_BYTES, Duration.ofMillis(1), 8L << 20);
  }
}
