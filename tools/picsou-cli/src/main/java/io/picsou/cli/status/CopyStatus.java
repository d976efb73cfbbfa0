package io.picsou.cli.status;

import io.picsou.cli.status.WorkerJmx.Bean;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The age of the copy that one etcd sink maintains. It is also part of the {@code --json} output.
 *
 * @param ageSeconds null if it is unknown
 */
record CopyStatus(String connector, Double ageSeconds) {
  static final String METRIC = "CopyAgeSeconds";

  /**
   * Derives the age from the beans with a connector's name. Its replicas read the same stored time,
   * so the lowest age comes from the latest read.
   *
   * @param isUnique false if several Connect clusters use that name. Their beans cannot be told
   *     apart, so the worst one counts
   */
  static CopyStatus of(String connector, List<Bean> beans, boolean isUnique) {
    // NaN sorts after all numbers.
    Comparator<Double> order = isUnique ? Comparator.naturalOrder() : Comparator.reverseOrder();
    Double age =
        beans.stream()
            .map(CopyStatus::age)
            .min(order)
            .filter(seconds -> !seconds.isNaN())
            .orElse(null);
    return new CopyStatus(connector, age);
  }

  /** Returns the age in a bean, or NaN if it has none. */
  static Double age(Bean bean) {
    return bean.metrics().get(METRIC) == null ? Double.NaN : bean.seconds(METRIC);
  }

  String sentence() {
    return ageSeconds == null
        ? "The age of the copy of %s is unknown.".formatted(connector)
        : String.format(Locale.ROOT, "The copy of %s is %,.1f s old.", connector, ageSeconds);
  }
}
