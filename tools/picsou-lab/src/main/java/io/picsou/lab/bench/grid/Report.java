package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.grid.Graph.X;
import io.picsou.lab.bench.grid.Graph.Y;
import io.picsou.lab.bench.grid.PointResult.Kind;
import io.picsou.lab.bench.grid.ResultStore.Damage;
import io.picsou.lab.bench.rounds.Environment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The content of a results directory, arranged as in the paper.
 *
 * @param graphs all graphs in the grid's order, including those without results
 * @param claims the paper's claims, next to our results
 * @param machines the machines on which results were measured
 * @param damaged the corrupt result files
 */
public record Report(
    List<Section> graphs, List<Claim> claims, List<Environment> machines, List<Damage> damaged) {

  /**
   * One graph.
   *
   * @param slug its name in a form that suits file names
   * @param series the lines that have results; may be empty
   * @param gaps the missing results, with the reasons
   */
  public record Section(String name, String slug, X x, Y y, List<Series> series, List<Gap> gaps) {
    /** Returns the value of a line at an x position. */
    Optional<Value> value(String label, Kind kind, int at) {
      return series.stream()
          .filter(line -> line.label().equals(label) && line.kind() == kind)
          .flatMap(line -> line.values().stream())
          .filter(value -> value.x() == at)
          .findFirst();
    }

    /** Returns the missing results, grouped by reason. */
    Map<String, String> gapsByReason() {
      return gaps.stream()
          .collect(
              Collectors.groupingBy(
                  Gap::reason,
                  LinkedHashMap::new,
                  Collectors.mapping(Gap::what, Collectors.joining("; "))));
    }

    /** Returns the x positions at which any line has a value, in ascending order. */
    List<Integer> positions() {
      return series.stream()
          .flatMap(line -> line.values().stream().map(Value::x))
          .distinct()
          .sorted()
          .toList();
    }
  }

  /** One line of a graph, by x. */
  public record Series(String label, Kind kind, List<Value> values) {
    /**
     * Kafka's protocol is not simulated. Its result is an upper bound from the number of copies.
     */
    private static final String COUNTED = "KAFKA";

    /** The label, with the kind unless measured. */
    String title() {
      if (kind == Kind.MEASURED) {
        return label;
      }
      return label + (label.equals(COUNTED) ? " (upper bound)" : " (simulated)");
    }
  }

  /**
   * One point of a line, in the unit of the graph.
   *
   * @param quacks the QUACK rate, in the same unit
   * @param rounds the number of rounds
   */
  public record Value(int x, double median, double min, double max, double quacks, int rounds) {}

  /**
   * A missing result.
   *
   * @param what the label of the line, and the x positions unless the whole line is missing
   */
  public record Gap(String what, String reason) {}

  /** A claim of the publication. */
  public record Claim(String claim, String published, String simulated, String measured) {}
}
