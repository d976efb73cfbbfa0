package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.grid.Graph.Y;
import io.picsou.lab.bench.grid.PointResult.Kind;
import io.picsou.lab.bench.grid.Report.Gap;
import io.picsou.lab.bench.grid.Report.Section;
import io.picsou.lab.bench.grid.Report.Series;
import io.picsou.lab.bench.grid.Report.Value;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Spread;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/** Builds a {@link Report} by assigning stored results to the points of the graphs. */
public final class ReportBuilder {
  private static final String NOT_RUN = "not run yet";

  private final ResultStore.Content content;

  private ReportBuilder(ResultStore.Content content) {
    this.content = content;
  }

  /** Returns a report of all graphs, with the results that exist. */
  public static Report build(List<Graph> graphs, ResultStore.Content content) {
    ReportBuilder builder = new ReportBuilder(content);
    List<Section> sections = graphs.stream().map(builder::section).toList();
    return new Report(sections, new Claims(sections).all(), builder.machines(), content.damaged());
  }

  private Section section(Graph graph) {
    List<Series> series = new ArrayList<>();
    List<Gap> gaps = new ArrayList<>();
    graph
        .lines()
        .forEach((label, line) -> {
          for (Kind kind : Kind.values()) {
            List<Value> values = values(graph.y(), line, kind);
            if (!values.isEmpty()) {
              series.add(new Series(label, kind, values));
            }
          }
          gaps.addAll(gaps(graph, label, line));
        });
    graph.omitted().forEach((label, reason) -> gaps.add(new Gap(label, reason)));
    return new Section(graph.name(), graph.slug(), graph.x(), graph.y(), series, gaps);
  }

  private List<Value> values(Y y, SortedMap<Integer, Point> line, Kind kind) {
    List<Value> values = new ArrayList<>();
    line.forEach((x, point) ->
        best(point, kind).flatMap(found -> value(y, x, found)).ifPresent(values::add));
    return values;
  }

  private static Optional<Value> value(Y y, int x, PointResult result) {
    double entries = result.spread(Round.RATE).orElseThrow().median();
    double quacks =
        y == Y.COPIES ? 0 : result.spread(Metrics.QUACKS).map(Spread::median).orElse(0.0);
    String metric =
        switch (y) {
          case ENTRIES -> Round.RATE;
          case MEGABYTES -> Metrics.MEGABYTES;
          case COPIES -> Metrics.COPIES;
        };
    return result
        .spread(metric)
        .map(shown ->
            new Value(
                x,
                shown.median(),
                shown.min(),
                shown.max(),
                quacks * shown.median() / entries,
                result.rounds().size()));
  }

  /** Returns the successful result of a point that was measured for the longest time. */
  private Optional<PointResult> best(Point point, Kind kind) {
    return content.results().stream()
        .filter(result -> result.kind() == kind && result.point().equals(point))
        .filter(result -> !result.failed())
        .max(Comparator.comparingDouble(ReportBuilder::seconds));
  }

  private static double seconds(PointResult result) {
    return result.timing().seconds() * result.timing().rounds();
  }

  /** Returns the missing results of a line, grouped by reason. */
  private List<Gap> gaps(Graph graph, String label, SortedMap<Integer, Point> line) {
    Map<String, List<Integer>> positions = new LinkedHashMap<>();
    line.forEach((x, point) -> {
      if (best(point, Kind.MEASURED).isEmpty()) {
        positions.computeIfAbsent(reason(point), any -> new ArrayList<>()).add(x);
      }
    });
    List<Gap> gaps = new ArrayList<>();
    positions.forEach((reason, at) -> gaps.add(new Gap(describe(graph, label, line, at), reason)));
    line.forEach((x, point) ->
        failure(point, Kind.SIMULATED)
            .filter(reason -> best(point, Kind.SIMULATED).isEmpty())
            .ifPresent(reason ->
                gaps.add(new Gap(label + " (simulated) at " + graph.x().text(x), reason))));
    return gaps;
  }

  private Optional<String> failure(Point point, Kind kind) {
    return content.results().stream()
        .filter(result -> result.kind() == kind && result.point().equals(point))
        .filter(PointResult::failed)
        .map(PointResult::failure)
        .findFirst();
  }

  private String reason(Point point) {
    return failure(point, Kind.MEASURED).or(() -> point.obstacle(Kind.MEASURED)).orElse(NOT_RUN);
  }

  private static String describe(
      Graph graph, String label, SortedMap<Integer, Point> line, Collection<Integer> at) {
    if (at.size() == line.size()) {
      return label;
    }
    return label + " at " + String.join(", ", at.stream().map(graph.x()::text).toList());
  }

  /** Returns each distinct machine and build, with the time of its first result. */
  private List<Environment> machines() {
    Map<Environment, Environment> machines = new LinkedHashMap<>();
    content.results().stream()
        .filter(result -> result.kind() == Kind.MEASURED)
        .map(PointResult::environment)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(Environment::time))
        .forEach(here -> machines.putIfAbsent(withoutTime(here), here));
    return List.copyOf(machines.values());
  }

  private static Environment withoutTime(Environment here) {
    return new Environment(
        "",
        here.cpu(),
        here.cores(),
        here.memoryMegabytes(),
        here.system(),
        here.jvm(),
        here.picsou(),
        here.commit());
  }
}
