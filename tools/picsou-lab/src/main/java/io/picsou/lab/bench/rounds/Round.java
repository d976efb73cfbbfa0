package io.picsou.lab.bench.rounds;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The results of one system in one round.
 *
 * @param metrics the values in the order of the table. Each name includes its unit, and a metric
 *     that could not be measured is absent
 * @param problems what the verification has found, or an empty list
 * @param notes whole sentences about what happened in this round
 */
public record Round(Map<String, Double> metrics, List<String> problems, List<String> notes) {
  /** The throughput, which all benchmarks measure, and by which a warm-up ends. */
  public static final String RATE = "entries/s";

  public Round {
    metrics = Collections.unmodifiableMap(new LinkedHashMap<>(metrics));
    problems = List.copyOf(problems);
    notes = List.copyOf(notes);
  }

  public Round(Map<String, Double> metrics, List<String> problems) {
    this(metrics, problems, List.of());
  }
}
