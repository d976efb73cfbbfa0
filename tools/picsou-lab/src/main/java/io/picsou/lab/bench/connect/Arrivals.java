package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Computes the throughput, lag and latency from topic to topic. The times are maps of the last
 * sequence in each record to the millisecond at which it was written or appended.
 */
final class Arrivals {
  /** The share of a round that is not measured, while connectors start and batches fill. */
  private static final double SKIPPED = 0.2;

  private static final int DIGITS = 3;

  private Arrivals() {}

  /** Returns the sequence at which the measurement of a round with this many entries begins. */
  static long skipped(long entries) {
    return (long) (entries * SKIPPED);
  }

  /** Evaluates a backlog without a bandwidth limit, leaving out the start of the connectors. */
  static Metrics ofBacklog(NavigableMap<Long, Long> arrivals) {
    long last = arrivals.lastKey();
    long first = arrivals.ceilingKey(skipped(last));
    return ofTransfer(last - first, arrivals.get(last) - arrivals.get(first));
  }

  /** Evaluates the transfer of a number of entries that were already written. */
  static Metrics ofTransfer(long entries, long millis) {
    return new Metrics()
        .put(Round.RATE, entries == 0 ? null : 1_000.0 * entries / Math.max(1, millis));
  }

  /**
   * Evaluates a round with a steady load. Throughput and lag cover only the time in which entries
   * were written.
   *
   * @param written the times at which the entries were passed to the producer
   * @param withLatency false if the links' limits were lifted before all entries had arrived
   */
  static Metrics ofLoad(
      NavigableMap<Long, Long> written, NavigableMap<Long, Long> arrivals, boolean withLatency) {
    long first = skipped(written.lastKey());
    long begin = written.ceilingEntry(first).getValue();
    long end = written.lastEntry().getValue();
    long lag = 0;
    for (Map.Entry<Long, Long> entry : written.entrySet()) {
      long arrived = arrival(arrivals, entry.getKey());
      if (arrived >= begin) {
        lag = Math.max(lag, Math.min(arrived, end) - entry.getValue());
      }
    }
    Histogram latencies = new Histogram(DIGITS);
    if (withLatency) {
      written
          .tailMap(first)
          .forEach((sequence, millis) ->
              latencies.recordValue(
                  TimeUnit.MILLISECONDS.toNanos(
                      Math.max(0, arrival(arrivals, sequence) - millis))));
    }
    return new Metrics()
        .put(Round.RATE, rate(arrivals, begin, end))
        .put(Metrics.COMMITTED, rate(written, begin, end))
        .put(Metrics.LAG, lag)
        .latency(latencies);
  }

  private static long arrival(NavigableMap<Long, Long> arrivals, long sequence) {
    return arrivals.ceilingEntry(sequence).getValue();
  }

  /**
   * Returns the rate between the last appends before two times, which are the ends of bursts, or
   * null if there is only one.
   */
  private static Double rate(NavigableMap<Long, Long> times, long beginMillis, long endMillis) {
    NavigableMap<Long, Long> sequenceByTime = new TreeMap<>();
    times.forEach((sequence, millis) -> sequenceByTime.put(millis, sequence));
    Map.Entry<Long, Long> from = sequenceByTime.floorEntry(beginMillis);
    Map.Entry<Long, Long> to = sequenceByTime.floorEntry(endMillis);
    if (from == null || from.equals(to)) {
      return null;
    }
    return 1_000.0 * (to.getValue() - from.getValue()) / (to.getKey() - from.getKey());
  }
}
