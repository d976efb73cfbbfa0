package io.picsou.lab.bench.rounds;

import com.google.common.math.Quantiles;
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
    return new Spread(
        Quantiles.median().compute(sorted), sorted.get(0), sorted.get(sorted.size() - 1));
  }

  /** Returns text such as "180 (140 to 200)". The range is left out if rounding hides it. */
  public String text() {
    String low = Rounding.twoDigits(min);
    String high = Rounding.twoDigits(max);
    return Rounding.twoDigits(median) + (low.equals(high) ? "" : " (" + low + " to " + high + ")");
  }
}
