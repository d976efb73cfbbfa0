package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One of the results that {@code scripts/benchmarks.sh claims} writes. */
record ClaimResult(String name, CompareOptions options, Results result) {
  static ClaimResult read(Path results, String suffix) throws IOException {
    String name = "claim-" + suffix;
    Results result = RawResult.rounds(results, name);
    CompareOptions options = Results.JSON.convertValue(result.parameters(), CompareOptions.class);
    assertThat(result.problems()).as(name).isEmpty();
    assertThat(options.timing().rounds()).as(name).isEqualTo(3);
    assertThat(options.workload().durable()).as(name).isEqualTo(!suffix.equals("memory"));
    assertThat(options.settings()).as(name).isEmpty();
    return new ClaimResult(name, options, result);
  }

  /** Returns the results without faults, from the smallest cluster to the largest. */
  static List<ClaimResult> readSizes(Path results) throws IOException {
    return List.of(read(results, "size-4"), read(results, "size-10"), read(results, "size-19"));
  }

  int replicas() {
    return options.clusters().senders();
  }

  CompareOptions.Limits limits() {
    return options.hosting().limits();
  }

  double rate(String system) {
    return result.system(system).orElseThrow().spread(Round.RATE).orElseThrow().median();
  }

  double ratio(String system, String other) {
    return rate(system) / rate(other);
  }
}
