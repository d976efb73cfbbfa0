package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.net.WireBytes;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The results of one system in one round. The factory methods compute them from maps of the last
 * sequence in each record to the millisecond at which it was written or appended.
 *
 * @param perSecond the entries per second that reached the target topic, or 0 if too few records
 *     arrived to compute a rate
 * @param writtenPerSecond the load that was actually written, or null without a steady load. It is
 *     lower than requested if the machine is overloaded
 * @param lagMillis the highest age of an entry that had not arrived yet, or null without a steady
 *     load
 * @param millis the sorted latencies of the entries from the producer to the target topic. It is
 *     empty without a steady load, and if the system could not keep up with the load
 * @param cpuUtilization the busy share of the machine's CPUs, or null if it is unknown
 * @param wire the bytes per entry between the sides, or null on the loopback interface
 * @param cpuMicros the CPU time per entry of each process, by name
 */
public record ConnectRound(
    double perSecond,
    Double writtenPerSecond,
    Long lagMillis,
    List<Long> millis,
    Double cpuUtilization,
    WireBytes wire,
    Map<String, Double> cpuMicros) {
  /** The share of a round that is not measured, while connectors start and batches fill. */
  private static final double SKIPPED = 0.2;

  /** Returns the sequence at which the measurement of a round with this many entries begins. */
  static long skipped(long entries) {
    return (long) (entries * SKIPPED);
  }

  /** Evaluates a backlog without a bandwidth limit, leaving out the start of the connectors. */
  static ConnectRound ofBacklog(
      NavigableMap<Long, Long> arrivals, Double cpuUtilization, WireBytes wire) {
    long last = arrivals.lastKey();
    long first = arrivals.ceilingKey(skipped(last));
    return ofTransfer(last - first, arrivals.get(last) - arrivals.get(first), cpuUtilization, wire);
  }

  /** Evaluates the transfer of a number of entries that were already written. */
  static ConnectRound ofTransfer(long entries, long millis, Double cpuUtilization, WireBytes wire) {
    return new ConnectRound(
        1_000.0 * entries / Math.max(1, millis),
        null,
        null,
        List.of(),
        cpuUtilization,
        wire,
        Map.of());
  }

  /**
   * Evaluates a round with a steady load. Throughput and lag cover only the time in which entries
   * were written.
   *
   * @param written the times at which the entries were passed to the producer
   * @param withLatency false if the links' limits were lifted before all entries had arrived
   */
  static ConnectRound ofLoad(
      NavigableMap<Long, Long> written,
      NavigableMap<Long, Long> arrivals,
      boolean withLatency,
      Double cpuUtilization,
      WireBytes wire) {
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
        cpuUtilization,
        wire,
        Map.of());
  }

  /** Adds the CPU seconds that the processes took for a number of entries. */
  ConnectRound withCpu(Map<String, Double> seconds, long entries) {
    Map<String, Double> micros = new TreeMap<>(entries > 0 ? seconds : Map.of());
    micros.replaceAll((process, total) -> 1e6 * total / entries);
    return new ConnectRound(
        perSecond, writtenPerSecond, lagMillis, millis, cpuUtilization, wire, micros);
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
