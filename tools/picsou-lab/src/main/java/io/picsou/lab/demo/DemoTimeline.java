package io.picsou.lab.demo;

import java.util.ArrayList;
import java.util.List;

/**
 * The number of entries that each replica of B had over time.
 *
 * @param seconds the sample times since the first delivery, in ascending order
 * @param delivered for each replica, one count per sample; -1 once the replica is killed
 */
public record DemoTimeline(List<Double> seconds, List<List<Long>> delivered) {
  /** Two samples are at least this far apart. */
  private static final double STEP_SECONDS = 0.05;

  static DemoTimeline of(int replicas) {
    List<List<Long>> delivered = new ArrayList<>();
    for (int i = 0; i < replicas; i++) {
      delivered.add(new ArrayList<>());
    }
    return new DemoTimeline(new ArrayList<>(), delivered);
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

  /** Returns the highest rate of the slowest surviving replica in any window of about a second. */
  double best() {
    double best = 0;
    int from = 0;
    for (int to = 1; to < seconds.size(); to++) {
      while (seconds.get(to) - seconds.get(from + 1) >= 1) {
        from++;
      }
      double took = seconds.get(to) - seconds.get(from);
      if (took >= 1) {
        best = Math.max(best, gained(from, to) / took);
      }
    }
    return best;
  }

  /** Returns the smallest number of entries that a surviving replica gained between two samples. */
  private double gained(int from, int to) {
    return delivered.stream()
        .filter(entries -> entries.get(to) >= 0)
        .mapToLong(entries -> entries.get(to) - entries.get(from))
        .min()
        .orElse(0);
  }

  /**
   * Returns the longest time without a delivery at a replica within an interval, in seconds.
   *
   * @param from the start of the interval, in seconds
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
