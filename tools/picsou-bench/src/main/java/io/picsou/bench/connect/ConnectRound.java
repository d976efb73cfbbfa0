package io.picsou.bench.connect;

import java.util.List;
import java.util.SortedMap;

/**
 * What a round of a contestant came to.
 *
 * @param perSecond entries that reached the target topic in a second; 0 if they came in steady
 *     steps, or all in one record, which is no rate
 * @param millis how long each entry took from topic to topic, sorted; empty if all came at once
 */
public record ConnectRound(double perSecond, List<Long> millis) {
  /** At first connectors start, and producers fill their batches. */
  private static final double SKIPPED = 0.2;

  /** Up to which of so many entries nothing is measured. */
  static long skipped(long entries) {
    return (long) (entries * SKIPPED);
  }

  /** Of entries that were all there before the connectors. */
  static ConnectRound ofRate(SortedMap<Long, Long> arrivals) {
    long last = arrivals.lastKey();
    long first = arrivals.tailMap(skipped(last)).firstKey();
    long millis = arrivals.get(last) - arrivals.get(first);
    return new ConnectRound(1_000.0 * (last - first) / Math.max(1, millis), List.of());
  }

  /**
   * Of entries that came in steady steps.
   *
   * @param sent the times in the source, one for each entry
   */
  static ConnectRound ofLatency(SortedMap<Long, Long> sent, SortedMap<Long, Long> arrivals) {
    long first = skipped(sent.lastKey());
    List<Long> millis =
        sent.tailMap(first).entrySet().stream()
            .map(
                each -> {
                  SortedMap<Long, Long> since = arrivals.tailMap(each.getKey());
                  return since.get(since.firstKey()) - each.getValue();
                })
            .sorted()
            .toList();
    return new ConnectRound(0, millis);
  }

  /** The latency that so many percent of the entries keep below. */
  public long percentile(int percent) {
    return millis.get(Math.min(millis.size() - 1, millis.size() * percent / 100));
  }
}
