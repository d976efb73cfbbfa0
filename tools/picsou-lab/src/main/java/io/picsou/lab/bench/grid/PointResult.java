package io.picsou.lab.bench.grid;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Spread;
import io.picsou.lab.bench.rounds.SystemResult;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of one point. Its file has the format of {@link Results}.
 *
 * @param environment null if the point could not be run
 * @param systems the point's system, and then the raw gRPC stream if it ran in the same rounds
 */
public record PointResult(
    Kind kind, Point point, Timing timing, Environment environment, List<SystemResult> systems) {

  private record Parameters(Kind kind, Point point, Timing timing) {}

  /** How a result was obtained. */
  public enum Kind {
    @JsonProperty("measured")
    MEASURED,
    @JsonProperty("simulated")
    SIMULATED
  }

  static PointResult failed(Kind kind, Point point, Timing timing, String failure) {
    return of(kind, point, timing, null, new Round(Map.of(), List.of(failure)));
  }

  static PointResult of(Kind kind, Point point, Timing timing, Environment here, Round round) {
    SystemResult system = new SystemResult(point.system(), List.of(), List.of(round));
    return new PointResult(kind, point, timing, here, List.of(system));
  }

  /**
   * Takes the content of a file.
   *
   * @throws IllegalArgumentException if a required field is missing
   */
  static PointResult of(Results stored) {
    Parameters given = Results.JSON.convertValue(stored.parameters(), Parameters.class);
    checkArgument(given != null, "the parameters are missing");
    PointResult result =
        new PointResult(
            given.kind(), given.point(), given.timing(), stored.environment(), stored.systems());
    result.check();
    return result;
  }

  Results toResults() {
    return new Results(new Parameters(kind, point, timing), environment, systems, List.of());
  }

  List<Round> rounds() {
    return systems.get(0).rounds();
  }

  /** Returns a metric of the point's system. Every successful result has the throughput. */
  public Optional<Spread> spread(String metric) {
    return systems.get(0).spread(metric);
  }

  /** Returns the name of its file, which includes all parameters. */
  public String fileName() {
    return fileName(kind, point, timing);
  }

  static String fileName(Kind kind, Point point, Timing timing) {
    return "%s-%sx%ss%s.json"
        .formatted(
            point.name(),
            timing.rounds(),
            String.valueOf(timing.seconds()).replaceAll("\\.0$", ""),
            kind == Kind.MEASURED ? "" : "-" + kind.name().toLowerCase(Locale.ROOT));
  }

  /** Returns the reason why the point has no valid result, or an empty string. */
  public String failure() {
    return rounds().stream()
        .flatMap(round -> round.problems().stream())
        .distinct()
        .collect(Collectors.joining("; "));
  }

  /** Returns true if the point has no valid result. */
  public boolean failed() {
    return rounds().stream().anyMatch(round -> !round.problems().isEmpty());
  }

  /** Throws an {@link IllegalArgumentException} if a required field is missing. */
  void check() {
    checkArgument(
        kind != null && point != null && timing != null, "kind, point or timing is missing");
    checkArgument(point.system() != null && point.faults() != null, "the point is incomplete");
    checkArgument(point.application() != null && point.limits() != null, "the point is incomplete");
    checkArgument(systems != null && !systems.isEmpty() && rounds() != null, "rounds are missing");
    if (!failed()) {
      checkArgument(
          kind == Kind.SIMULATED || rounds().size() == timing.rounds(), "rounds are missing");
      for (String metric : List.of(Round.RATE, Metrics.MEGABYTES)) {
        checkArgument(
            spread(metric).filter(rate -> rate.median() > 0).isPresent(),
            "the throughput in %s is missing",
            metric);
      }
    }
  }
}
