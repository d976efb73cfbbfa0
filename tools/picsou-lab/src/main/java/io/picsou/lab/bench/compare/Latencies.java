package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.replica.ReplicaReport;
import io.picsou.lab.bench.replica.SequenceRuns;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Computes the latency from the time at which an entry was due until its last receiver had it. The
 * log grows at a fixed rate, so the due time follows from the sequence. An entry that waits for a
 * stalled system therefore counts with its whole wait, which avoids coordinated omission.
 */
final class Latencies {
  private static final int DIGITS = 3;

  private final double entriesPerSecond;
  private final long originNanos;

  Latencies(double entriesPerSecond, long originNanos) {
    this.entriesPerSecond = entriesPerSecond;
    this.originNanos = originNanos;
  }

  /** Returns the time at which an entry was due. */
  long intendedNanos(long sequence) {
    return originNanos + (long) (sequence / entriesPerSecond * 1e9);
  }

  private long committedAt(long nanos) {
    return (long) ((nanos - originNanos) / 1e9 * entriesPerSecond);
  }

  /** Returns the latencies in nanoseconds of the entries that were due in a period. */
  Histogram between(List<ReplicaReport> receivers, long beginNanos, long endNanos) {
    List<DeliveryCursor> steps = receivers.stream().map(DeliveryCursor::new).toList();
    Histogram histogram = new Histogram(DIGITS);
    long last = committedAt(endNanos);
    for (long sequence = committedAt(beginNanos) + 1; sequence <= last; sequence++) {
      long delivered = Long.MIN_VALUE;
      for (DeliveryCursor receiver : steps) {
        delivered = Math.max(delivered, receiver.delivered(sequence));
      }
      if (delivered != Long.MIN_VALUE) {
        histogram.recordValue(Math.max(0, delivered - intendedNanos(sequence)));
      }
    }
    return histogram;
  }

  /** A cursor over one receiver's timeline. It must be asked for ascending sequences. */
  private static final class DeliveryCursor {
    private final long[] steps;
    private final SequenceRuns.Cursor which;
    private int at;

    DeliveryCursor(ReplicaReport report) {
      steps = report.timeline();
      which = report.which() == null ? null : SequenceRuns.of(report.which()).new Cursor();
    }

    /**
     * Returns when an entry was delivered, or {@link Long#MIN_VALUE} if this receiver never got it.
     */
    long delivered(long sequence) {
      while (at < steps.length && steps[at] < sequence) {
        at += 2;
      }
      boolean delivered = at < steps.length && (which == null || which.contains(sequence));
      return delivered ? steps[at + 1] : Long.MIN_VALUE;
    }
  }
}
