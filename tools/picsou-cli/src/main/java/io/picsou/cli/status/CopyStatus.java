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

  /** All replicas read the same stored time, so the lowest age comes from the latest read. */
  static CopyStatus of(String connector, List<Bean> replicas) {
    Double age =
        replicas.stream()
            .filter(bean -> bean.metrics().get(METRIC) != null)
            .map(bean -> bean.seconds(METRIC))
            .filter(seconds -> !seconds.isNaN())
            .min(Comparator.naturalOrder())
            .orElse(null);
    return new CopyStatus(connector, age);
  }

  String sentence() {
    return ageSeconds == null
        ? "The age of the copy of %s is unknown.".formatted(connector)
        : String.format(Locale.ROOT, "The copy of %s is %,.1f s old.", connector, ageSeconds);
  }
}
