package io.picsou.cli.demo;

import java.util.ArrayList;
import java.util.List;

/**
 * How many entries each replica of B had at which time.
 *
 * @param seconds after the first delivery, ascending
 * @param delivered by replica, one number for each time; -1 once the replica is killed
 */
public record Timeline(List<Double> seconds, List<List<Long>> delivered) {
  /** Two samples are at least this far apart. */
  private static final double STEP_SECONDS = 0.05;

  static Timeline of(int replicas) {
    List<List<Long>> delivered = new ArrayList<>();
    for (int i = 0; i < replicas; i++) {
      delivered.add(new ArrayList<>());
    }
    return new Timeline(new ArrayList<>(), delivered);
  }

  /** Whether the next sample is due. */
  boolean due(double now) {
    return seconds.isEmpty() || now - seconds.get(seconds.size() - 1) >= STEP_SECONDS;
  }

  void add(double now, List<Long> entries) {
    seconds.add(now);
    for (int i = 0; i < entries.size(); i++) {
      delivered.get(i).add(entries.get(i));
    }
  }

  /** The most entries that every living replica got within a second, by the second. */
  double best() {
    double best = 0;
    int from = 0;
    for (int to = 1; to < seconds.size(); to++) {
      while (seconds.get(to) - seconds.get(from + 1) >= 1) {
        from++;
      }
      double took = seconds.get(to) - seconds.get(from);
      best = took < 1 ? best : Math.max(best, gained(from, to) / took);
    }
    return best;
  }

  /** What each living replica got between two samples, at least. */
  private double gained(int from, int to) {
    return delivered.stream()
        .filter(entries -> entries.get(to) >= 0)
        .mapToLong(entries -> entries.get(to) - entries.get(from))
        .min()
        .orElse(0);
  }

  /**
   * The longest time without any delivery at a replica that began within a span, in seconds.
   *
   * @param from the beginning of the span, in seconds
   * @param to its end
   */
  double longestPause(int replica, double from, double to) {
    List<Long> entries = delivered.get(replica);
    double longest = 0;
    double last = from;
    for (int i = 1; i < seconds.size() && seconds.get(i) <= to; i++) {
      if (entries.get(i) > entries.get(i - 1)) {
        last = seconds.get(i);
      } else if (seconds.get(i) > from) {
        longest = Math.max(longest, seconds.get(i) - last);
      }
    }
    return longest;
  }
}
