package io.picsou.lab.bench.rounds;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.cli.status.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The results of a benchmark. Its components are the fields of the JSON that every benchmark
 * writes.
 *
 * @param parameters what was measured, in a form that depends on the benchmark
 * @param notes whole sentences that a reader needs beside the numbers
 */
public record Results(
    Object parameters, Environment environment, List<SystemResult> systems, List<String> notes) {
  public static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
          .build();

  private static final String NONE = "-";

  public Optional<SystemResult> system(String name) {
    return systems.stream().filter(system -> system.name().equals(name)).findFirst();
  }

  /** Returns the names of all metrics, in the order in which they first appear. */
  public List<String> metrics() {
    return systems.stream()
        .flatMap(system -> system.rounds().stream())
        .flatMap(round -> round.metrics().keySet().stream())
        .distinct()
        .toList();
  }

  /** Returns what the verifications have found, which is an empty list after a good run. */
  public List<String> problems() {
    return ofEachRound(Round::problems);
  }

  private List<String> ofEachRound(Function<Round, List<String>> texts) {
    List<String> lines = new ArrayList<>();
    for (SystemResult system : systems) {
      for (int i = 0; i < system.rounds().size(); i++) {
        for (String text : texts.apply(system.rounds().get(i))) {
          lines.add(system.name() + " in round " + (i + 1) + ": " + text);
        }
      }
    }
    return lines;
  }

  /**
   * Adds the metric "times NAME", which is each rate divided by the median rate of that system.
   * Nothing is added if that system has no rate, or is the only one.
   */
  public Results withRatioTo(String name) {
    double base =
        system(name).flatMap(system -> system.spread(Round.RATE)).map(Spread::median).orElse(0.0);
    if (base == 0 || systems.size() == 1) {
      return this;
    }
    List<SystemResult> compared = new ArrayList<>();
    for (SystemResult system : systems) {
      List<Round> rounds =
          system.rounds().stream().map(round -> withRatio(round, "times " + name, base)).toList();
      compared.add(new SystemResult(system.name(), system.settings(), rounds));
    }
    return new Results(parameters, environment, compared, notes);
  }

  private static Round withRatio(Round round, String ratio, double base) {
    Metrics metrics = new Metrics();
    round
        .metrics()
        .forEach((name, value) -> {
          metrics.put(name, value);
          if (name.equals(Round.RATE)) {
            metrics.put(ratio, value / base);
          }
        });
    return metrics.round(round.problems(), round.notes());
  }

  /** Returns a header with the systems, and a row for each metric. */
  public List<List<String>> table() {
    List<List<String>> rows = new ArrayList<>();
    List<String> header = new ArrayList<>(List.of("median (range)"));
    systems.forEach(system -> header.add(system.name()));
    rows.add(header);
    for (String metric : metrics()) {
      List<String> row = new ArrayList<>(List.of(metric));
      systems.forEach(system -> row.add(system.spread(metric).map(Spread::text).orElse(NONE)));
      rows.add(row);
    }
    return rows;
  }

  /** Prints the machine, the table, the notes and the problems. */
  public void print(PrintWriter out) {
    out.printf("%s%n%n", environment.text());
    Table.print(table(), 1, out);
    out.println();
    notes.forEach(out::println);
    ofEachRound(Round::notes).forEach(out::println);
    printVerdict(out);
  }

  /** Prints the problems, and whether all rounds have passed. */
  public void printVerdict(PrintWriter out) {
    problems().forEach(problem -> out.println("PROBLEM: " + problem));
    out.println(
        problems().isEmpty()
            ? "OK: every round has passed its verification."
            : "FAILED: see above.");
    out.flush();
  }
}
