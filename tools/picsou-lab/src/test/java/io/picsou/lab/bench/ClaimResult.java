package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One of the results that {@code scripts/benchmarks.sh claims} writes. */
record ClaimResult(String name, CompareResult result) {
  static ClaimResult read(Path results, String suffix) throws IOException {
    String name = "claim-" + suffix;
    CompareResult result =
        CompareCommand.JSON.readValue(
            results.resolve(name + ".json").toFile(), CompareResult.class);
    assertThat(result.problems()).as(name).isEmpty();
    assertThat(result.parameters().timing().rounds()).as(name).isEqualTo(3);
    assertThat(result.parameters().workload().durable())
        .as(name)
        .isEqualTo(!suffix.equals("memory"));
    assertThat(result.parameters().settings()).as(name).isEmpty();
    return new ClaimResult(name, result);
  }

  /** Returns the results without faults, from the smallest cluster to the largest. */
  static List<ClaimResult> readSizes(Path results) throws IOException {
    return List.of(read(results, "size-4"), read(results, "size-10"), read(results, "size-19"));
  }

  int replicas() {
    return result.parameters().clusters().senders();
  }

  CompareOptions.Limits limits() {
    return result.parameters().hosting().limits();
  }

  CompareResult.Summary summary(String system) {
    return result.systems().stream()
        .filter(each -> each.name().equals(system))
        .findFirst()
        .orElseThrow()
        .summary();
  }

  double rate(String system) {
    return summary(system).entriesPerSecond().median();
  }

  double ratio(String system, String other) {
    return rate(system) / rate(other);
  }
}
