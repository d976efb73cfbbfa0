package io.picsou.lab.bench.replica;

import io.picsou.core.entry.EntryDigest;
import io.picsou.core.entry.Frame;
import java.util.function.LongSupplier;

/**
 * The sink of a receiver, which is the same for every system. It counts and hashes the entries, and
 * appends them to an {@link EntryLog}. One thread adds entries. Another may take samples and
 * reports, and samples never wait for the first thread.
 */
public final class EntrySink implements AutoCloseable {
  /** A flush is due after this many bytes. */
  private static final long FLUSH_BYTES = 4 << 20;

  /**
   * A flush is also due after this time. Otherwise a slow target would seem to make no progress.
   */
  private static final long FLUSH_NANOS = 100_000_000;

  private final LongSupplier clock;
  private final EntryLog log;
  private final SequenceRuns sequences;
  private final DeliveryTimes timeline;
  private final EntryDigest digest = new EntryDigest();
  private long last;
  private long entries;
  private long unflushedBytes;
  private long unflushedSinceNanos;
  private volatile Flushed flushed = new Flushed(0, 0);

  /** The last durable sequence, and the number of durable entries. */
  private record Flushed(long sequence, long entries) {}

  private EntrySink(SinkPlan plan, LongSupplier clock) {
    this.clock = clock;
    this.log = EntryLog.open(plan);
    this.sequences = plan.gaps() ? new SequenceRuns() : null;
    this.timeline = plan.timeline() ? new DeliveryTimes() : null;
  }

  /** Opens a sink. Its log file must not exist yet. */
  public static EntrySink open(SinkPlan plan) {
    return open(plan, System::nanoTime);
  }

  /** Opens a sink with a clock that returns nanoseconds. */
  static EntrySink open(SinkPlan plan, LongSupplier clock) {
    return new EntrySink(plan, clock);
  }

  /**
   * Adds a run of entries.
   *
   * @return true if it is time to {@link #flush}
   * @throws IllegalStateException if the run repeats entries, or leaves a gap that is not allowed
   */
  public synchronized boolean add(Frame run) {
    boolean inOrder = sequences == null ? run.first() == last + 1 : run.first() > last;
    if (!inOrder) {
      throw new IllegalStateException(run + " delivered after entry " + last);
    }
    if (sequences != null) {
      sequences.add(run.first(), run.last());
    }
    if (unflushedBytes == 0) {
      unflushedSinceNanos = clock.getAsLong();
    }
    digest.add(run);
    log.append(run);
    last = run.last();
    entries += run.count();
    unflushedBytes += run.sizeBytes();
    return unflushedBytes >= FLUSH_BYTES || clock.getAsLong() - unflushedSinceNanos >= FLUSH_NANOS;
  }

  /** Makes the added entries durable, and returns the sequence up to which they are. */
  public synchronized long flush() {
    if (flushed.sequence() < last) {
      long durable = log.force(last);
      unflushedBytes = 0;
      if (durable > flushed.sequence()) {
        flushed = new Flushed(durable, sequences == null ? durable : entries);
        if (timeline != null) {
          timeline.add(durable, clock.getAsLong());
        }
      }
    }
    return flushed.sequence();
  }

  ReplicaSample sample(Traffic traffic) {
    Flushed now = flushed;
    return new ReplicaSample(now.sequence(), now.entries(), 0, traffic);
  }

  synchronized ReplicaReport report() {
    return new ReplicaReport(
        last,
        entries,
        digest.value(),
        sequences == null ? null : sequences.bounds(),
        timeline == null ? null : timeline.steps());
  }

  @Override
  public synchronized void close() {
    log.close();
  }
}
