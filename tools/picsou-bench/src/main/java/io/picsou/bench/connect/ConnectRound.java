package io.picsou.bench.connect;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The results of one system in one round. The factory methods compute them from the brokers' append
 * times, which are maps from the last sequence in each record to its timestamp in milliseconds.
 *
 * @param perSecond the entries per second that reached every partition of the target topic, or 0 if
 *     too few records arrived to compute a rate
 * @param writtenPerSecond the load that was actually written, or null without a steady load. It is
 *     lower than requested if the machine is overloaded
 * @param lagMillis the highest age of an entry that had not arrived yet, or null without a steady
 *     load
 * @param millis the sorted latencies of the entries from topic to topic. It is empty without a
 *     steady load, and if the system could not keep up with the load
 * @param cpuUtilization the busy share of the machine's CPUs, or null if it is unknown
 */
public record ConnectRound(
    double perSecond,
    Double writtenPerSecond,
    Long lagMillis,
    List<Long> millis,
    Double cpuUtilization) {
  /** The share of a round that is not measured, while connectors start and batches fill. */
  private static final double SKIPPED = 0.2;

  /** Returns the sequence at which the measurement of a round with this many entries begins. */
  static long skipped(long entries) {
    return (long) (entries * SKIPPED);
  }

  /** Evaluates a round whose entries were all written before the connectors started. */
  static ConnectRound ofBacklog(NavigableMap<Long, Long> arrivals, Double cpuUtilization) {
    long last = arrivals.lastKey();
    long first = arrivals.ceilingKey(skipped(last));
    long millis = arrivals.get(last) - arrivals.get(first);
    return new ConnectRound(
        1_000.0 * (last - first) / Math.max(1, millis), null, null, List.of(), cpuUtilization);
  }

  /**
   * Evaluates a backlog that crossed limited links, where entries arrive in bursts that are seconds
   * apart. The measurement begins at a point in time, because one that began at an entry would
   * count the rest of that entry's burst without the time that it took.
   */
  static ConnectRound ofBacklogInBursts(NavigableMap<Long, Long> arrivals, Double cpuUtilization) {
    long first = arrivals.firstEntry().getValue();
    long last = arrivals.lastEntry().getValue();
    double perSecond = rate(arrivals, first + skipped(last - first), last);
    return new ConnectRound(perSecond, null, null, List.of(), cpuUtilization);
  }

  /**
   * Evaluates a round with a steady load. Throughput and lag cover only the time in which entries
   * were written.
   *
   * @param written the append times in the source topic, one for each entry
   * @param withLatency false if the links' limits were lifted before all entries had arrived
   */
  static ConnectRound ofLoad(
      NavigableMap<Long, Long> written,
      NavigableMap<Long, Long> arrivals,
      boolean withLatency,
      Double cpuUtilization) {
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
    List<Long> latencies =
        written.tailMap(first).entrySet().stream()
            .map(entry -> arrival(arrivals, entry.getKey()) - entry.getValue())
            .sorted()
            .toList();
    return new ConnectRound(
        rate(arrivals, begin, end),
        rate(written, begin, end),
        lag,
        withLatency ? latencies : List.of(),
        cpuUtilization);
  }

  private static long arrival(NavigableMap<Long, Long> arrivals, long sequence) {
    return arrivals.ceilingEntry(sequence).getValue();
  }

  /** Returns the rate between the last appends before two times, which are the ends of bursts. */
  private static double rate(NavigableMap<Long, Long> times, long beginMillis, long endMillis) {
    NavigableMap<Long, Long> sequenceByTime = new TreeMap<>();
    times.forEach((sequence, millis) -> sequenceByTime.put(millis, sequence));
    Map.Entry<Long, Long> from = sequenceByTime.floorEntry(beginMillis);
    Map.Entry<Long, Long> to = sequenceByTime.floorEntry(endMillis);
    if (from == null || from.equals(to)) {
      return 0;
    }
    return 1_000.0 * (to.getValue() - from.getValue()) / (to.getKey() - from.getKey());
  }

  /** Returns a percentile of the latencies, of which there must be at least one. */
  public long percentile(int percent) {
    return millis.get(Math.min(millis.size() - 1, millis.size() * percent / 100));
  }
}
