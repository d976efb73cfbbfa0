package io.picsou.lab.bench.rounds;

import java.util.List;
import java.util.Optional;

/** The counted rounds of one system. */
public record SystemResult(String name, List<String> settings, List<Round> rounds) {
  /**
   * Returns the spread of a metric, if every round has it. The rounds that lack a metric are often
   * the slowest ones, so the others alone would look too good.
   */
  public Optional<Spread> spread(String metric) {
    return rounds.isEmpty()
            || !rounds.stream().allMatch(round -> round.metrics().containsKey(metric))
        ? Optional.empty()
        : Optional.of(Spread.of(rounds.stream().map(round -> round.metrics().get(metric))));
  }
}
