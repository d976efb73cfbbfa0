package io.picsou.lab.bench.compare;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The median and the range of a metric over the rounds. */
public record Spread(double median, double min, double max) {
  /** Returns the spread of a single value. */
  public static Spread of(double value) {
    return new Spread(value, value, value);
  }

  /**
   * Returns the spread of the values.
   *
   * @throws IllegalArgumentException if there are none
   */
  public static Spread of(Stream<Double> values) {
    List<Double> sorted = values.sorted().toList();
    if (sorted.isEmpty()) {
      throw new IllegalArgumentException("no values");
    }
    return new Spread(median(sorted), sorted.get(0), sorted.get(sorted.size() - 1));
  }

  /** Returns the middle value, or the mean of the two middle values. */
  static double median(Collection<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int half = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(half)
        : (sorted.get(half - 1) + sorted.get(half)) / 2;
  }
}
