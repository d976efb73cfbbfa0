package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A sender's view of its log. Entries become readable at a fixed rate, whether or not the sender
 * keeps up (an open loop). Reading can be paused, and limited to a last entry. Thread-safe.
 */
final class PacedSource implements CommittedLogReader {
  /** The pause when no entry is due. At a high rate, it makes entries collect into longer runs. */
  private static final long TICK_NANOS = 200_000;

  /** The maximum size of one read of old entries, for a receiver that was offline. */
  private static final int HISTORY_BYTES = 1 << 20;

  private final SourcePlan plan;
  private final LongSupplier clock;
  private final CommittedLogReader reader;
  private boolean paced;
  private Frame remainder;
  private volatile long read;
  private long limit;
  private long originNanos;

  PacedSource(RolePlan role) {
    this(role.cluster(), role.source(), System::nanoTime);
  }

  /**
   * Opens the log of a cluster.
   *
   * @param clock returns nanoseconds on the same scale as the argument of {@link #start}
   */
  PacedSource(String cluster, SourcePlan plan, LongSupplier clock) {
    this.plan = plan;
    this.clock = clock;
    this.reader =
        plan.isGenerated() ? SharedLog.open(cluster, plan.payloads(), clock) : plan.open(0);
    this.paced = plan.entriesPerSecond() > 0;
  }

  synchronized void start(long origin) {
    originNanos = origin;
    limit = Long.MAX_VALUE;
  }

  synchronized void pause() {
    limit = read;
  }

  /** Allows reading up to the given sequence, without pacing. */
  synchronized void finish(long last) {
    limit = last;
    paced = false;
  }

  /** Returns the last sequence that was read. It does not block while another thread is reading. */
  long read() {
    return read;
  }

  /** Returns null after a short pause if no entry is due, regardless of the timeout. */
  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    Frame run = take(maxBytes, timeout);
    if (run == null) {
      TimeUnit.NANOSECONDS.sleep(TICK_NANOS);
    }
    return run;
  }

  /** Returns the next entries that are due, or null if there are none. */
  synchronized Frame take(int maxBytes, Duration timeout) throws InterruptedException {
    long allowed = Math.min(limit, committed(clock.getAsLong()));
    if (read >= allowed) {
      return null;
    }
    if (remainder == null) {
      remainder = reader.read(maxBytes, timeout);
      if (remainder == null) {
        return null;
      }
    }
    Frame run = remainder.slice(remainder.first(), Math.min(remainder.last(), allowed));
    remainder =
        run.last() == remainder.last() ? null : remainder.slice(run.last() + 1, remainder.last());
    read = run.last();
    return run;
  }

  /** Returns the last sequence that is due at the given time. */
  private long committed(long nowNanos) {
    if (!paced) {
      return Long.MAX_VALUE;
    }
    return (long) ((nowNanos - originNanos) / 1e9 * plan.entriesPerSecond());
  }

  /** Reads old entries again, starting at the given sequence. */
  Frame history(long first, Duration timeout) throws InterruptedException {
    try (CommittedLogReader again = plan.open(first - 1)) {
      return again.read(HISTORY_BYTES, timeout);
    }
  }

  @Override
  public void close() {
    reader.close();
  }
}
