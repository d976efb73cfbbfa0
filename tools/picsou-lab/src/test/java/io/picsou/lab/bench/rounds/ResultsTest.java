package io.picsou.lab.bench.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ResultsTest {
  private static final Environment MACHINE =
      new Environment(
          "2026-01-02T03:04:05Z", "EPYC", 2, 8_000, "Linux 6", "VM 17", "picsou 1.0.0", "abc");

  private static Round round(double rate, Double lag) {
    return new Metrics().put(Round.RATE, rate).put(Metrics.LAG, lag).round();
  }

  private static SystemResult system(String name, Round... rounds) {
    return new SystemResult(name, List.of(), List.of(rounds));
  }

  private static Results results(SystemResult... systems) {
    return new Results(Map.of("bytes", 100), MACHINE, List.of(systems), List.of("It is a test."));
  }

  private static List<String> printed(Results results) {
    StringWriter text = new StringWriter();
    results.print(new PrintWriter(text));
    return text.toString().replaceAll(" +", " ").lines().toList();
  }

  @Test
  void theTableHasMediansWithTheirRanges() {
    Results results =
        results(
            system("A", round(3_000, 5.0), round(1_000, 5.01), round(2_000, 5.0)),
            system("B", round(500, 9.0), round(500, null), round(500, 9.0)));

    assertThat(printed(results.withRatioTo("B")))
        .containsExactly(
            "picsou 1.0.0 (commit abc) on 2026-01-02; 2 CPUs (EPYC), 8 GB of memory, Linux 6, VM 17",
            "",
            "median (range) A B",
            "entries/s 2,000 (1,000 to 3,000) 500",
            "times B 4.0 (2.0 to 6.0) 1.0",
            "lag ms 5.0 -",
            "",
            "It is a test.",
            "OK: every round has passed its verification.");
  }

  @Test
  void thereIsNoRatioWithoutARateToCompareWith() {
    Results results = results(system("A", round(10, null)), system("B", round(0, null)));

    assertThat(results.withRatioTo("B").withRatioTo("C")).isEqualTo(results);
    assertThat(results(system("A", round(10, null))).withRatioTo("A").metrics())
        .containsExactly(Round.RATE);
  }

  @Test
  void notesAndProblemsNameTheirRound() {
    Round broken = new Metrics().round(List.of("the copy differs"), List.of("It lost a worker."));

    assertThat(printed(results(system("A", round(10, null), broken))))
        .endsWith(
            "A in round 2: It lost a worker.",
            "PROBLEM: A in round 2: the copy differs",
            "FAILED: see above.");
  }

  @Test
  void aSumIsFollowedByItsPartsIfThereAreSeveral() {
    Round round =
        new Metrics()
            .sum("CPU s", new TreeMap<>(Map.of("A", 1.0, "B", 2.0)))
            .sum("peak MB", Map.of("A", 7.0))
            .sum("nothing", Map.of())
            .round();

    assertThat(round.metrics())
        .containsExactly(
            Map.entry("CPU s", 3.0),
            Map.entry("CPU s of A", 1.0),
            Map.entry("CPU s of B", 2.0),
            Map.entry("peak MB", 7.0));
  }

  @Test
  void theJsonCanBeReadAgain() throws IOException {
    Round noted = new Metrics().put("pause s", 1.5).round(List.of("bad"), List.of("Slow."));
    Results results = results(system("A", round(10, 2.0), noted));

    Results read = Results.JSON.readValue(Results.JSON.writeValueAsString(results), Results.class);

    assertThat(read).isEqualTo(results);
    assertThat(read.metrics()).containsExactly(Round.RATE, Metrics.LAG, "pause s");
  }
}
