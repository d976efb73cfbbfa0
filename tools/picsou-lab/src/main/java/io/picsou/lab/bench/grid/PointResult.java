package io.picsou.lab.bench.grid;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareResult;
import io.picsou.lab.bench.compare.RoundResult;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Spread;
import java.util.List;
import java.util.Locale;

/**
 * The result of one point, and the content of one result file.
 *
 * @param failure the reason why there are no results, or null on success
 * @param ceiling the entries per second of one raw gRPC stream in the same rounds, or null if
 *     unknown
 * @param rounds the results of each round; may be empty if simulated
 * @param summary the medians over the rounds, or null on failure. A simulated result needs only the
 *     throughput
 */
public record PointResult(
    Kind kind,
    Point point,
    Timing timing,
    Environment environment,
    String failure,
    Spread ceiling,
    List<RoundResult> rounds,
    CompareResult.Summary summary) {

  /** How a result was obtained. */
  public enum Kind {
    @JsonProperty("measured")
    MEASURED,
    @JsonProperty("simulated")
    SIMULATED
  }

  static PointResult failed(Kind kind, Point point, Timing timing, String failure) {
    return new PointResult(kind, point, timing, null, failure, null, List.of(), null);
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

  /** Returns true if the point has no valid result. */
  public boolean failed() {
    return failure != null;
  }

  /** Throws an {@link IllegalArgumentException} if a required field is missing. */
  void check() {
    checkArgument(
        kind != null && point != null && timing != null, "kind, point or timing is missing");
    checkArgument(point.system() != null && point.faults() != null, "the point is incomplete");
    checkArgument(point.application() != null, "the point is incomplete");
    if (failure == null) {
      checkArgument(
          summary != null && summary.entriesPerSecond() != null, "the throughput is missing");
      checkArgument(summary.megabytesPerSecond() != null, "the throughput in MB/s is missing");
      checkArgument(summary.entriesPerSecond().median() > 0, "the throughput is not positive");
      checkArgument(
          kind == Kind.SIMULATED || (rounds != null && rounds.size() == timing.rounds()),
          "rounds are missing");
    }
  }
}
