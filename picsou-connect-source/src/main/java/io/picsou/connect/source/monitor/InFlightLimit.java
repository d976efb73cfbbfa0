package io.picsou.connect.source.monitor;

import io.picsou.common.connect.RecordSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Limits the records that Kafka has not acknowledged to the size of the producer's buffer. That
 * buffer counts compressed bytes, but the worker retains each original record, so an outage of
 * Kafka could fill the heap.
 *
 * <p>Any thread may call {@link #acknowledged}, and only the worker's thread the other methods.
 */
public final class InFlightLimit {
  private record Batch(int records, long bytes) {}

  private final long maxBytes;
  private final BooleanSupplier mayBeDropped;
  private final Deque<Batch> batches = new ArrayDeque<>();
  private final Semaphore acknowledgments = new Semaphore(0);
  private long inFlightBytes;

  /**
   * @param mayBeDropped whether the pending records may all be dropped ones, which wait for a
   *     further record
   */
  public InFlightLimit(AbstractConfig config, BooleanSupplier mayBeDropped) {
    this.mayBeDropped = mayBeDropped;
    // Such transactions are acknowledged when their interval ends, however fast Kafka is.
    boolean timed =
        RecordSettings.text(config, "transaction.boundary").strip().equalsIgnoreCase("interval");
    maxBytes = timed ? Long.MAX_VALUE : MessageLimit.bufferBytes(config);
  }

  /** Counts the records that a poll returns. */
  public void add(int records, long bytes) {
    batches.add(new Batch(records, bytes));
    inFlightBytes += bytes;
  }

  /** Kafka has acknowledged a record, or a transformation has dropped it. */
  public void acknowledged() {
    acknowledgments.release();
  }

  /** Waits until the task may return another batch, and returns false on a timeout. */
  public boolean awaitCapacity(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!batches.isEmpty()) {
      boolean full = inFlightBytes >= maxBytes && !mayBeDropped.getAsBoolean();
      long nanos = full ? deadline - System.nanoTime() : 0;
      if (!acknowledgments.tryAcquire(batches.getFirst().records(), nanos, TimeUnit.NANOSECONDS)) {
        return !full;
      }
      inFlightBytes -= batches.removeFirst().bytes();
    }
    return true;
  }
}
