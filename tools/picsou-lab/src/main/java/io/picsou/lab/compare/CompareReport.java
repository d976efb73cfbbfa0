package io.picsou.lab.compare;

import io.picsou.cli.status.Table;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Rounding;
import io.picsou.lab.bench.rounds.Spread;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.demo.HtmlDocument;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shows the results of a {@link KafkaComparison} in a terminal, and as a section of a page. */
public record CompareReport(Results results) {
  private static final String MARK = "*";

  static final String SHIM_NOTE =
      MARK
          + " Picsou's Kafka shim causes this pause, and not Kafka. Each of its producers sends a"
          + " fixed share of the log, so the copies wait until the killed one has started again.";

  private static final String VERIFIED = "Every copy was identical to the log.";
  private static final int TEXT_WIDTH = 100;

  /** Returns the table, with a mark beside the number that the shim causes. */
  List<List<String>> table() {
    List<List<String>> rows = new ArrayList<>();
    int kafka = results.table().get(0).indexOf(KafkaReplicator.NAME);
    for (List<String> row : results.table()) {
      List<String> cells = new ArrayList<>(row);
      if (row.get(0).equals(LogDriver.PAUSE)) {
        cells.set(kafka, MARK + " " + row.get(kafka));
      }
      rows.add(cells);
    }
    return rows;
  }

  /** Returns a sentence with the ratios of the rates, unless the backlog was too short. */
  Optional<String> headline() {
    Optional<Spread> kafka = rate(KafkaReplicator.NAME);
    Optional<Spread> plain = rate(PicsouReplicator.NAME);
    Optional<Spread> vote = rate(PicsouReplicator.NAME_WITH_VOTE);
    if (kafka.isEmpty() || plain.isEmpty() || vote.isEmpty()) {
      return Optional.empty();
    }
    boolean remote =
        results.parameters() instanceof KafkaComparison.Parameters given && !given.ownBrokers();
    return Optional.of(
        "%s has %s times the rate of %s, and %s times with a vote."
            .formatted(
                remote ? "On this machine alone, Picsou" : "Picsou",
                Rounding.twoDigits(plain.get().median() / kafka.get().median()),
                remote ? "plain Kafka through your brokers" : "plain Kafka",
                Rounding.twoDigits(vote.get().median() / kafka.get().median())));
  }

  private Optional<Spread> rate(String system) {
    return results.system(system).orElseThrow().spread(Round.RATE);
  }

  private static String settings(SystemResult system) {
    return system.name() + ": " + String.join("; ", system.settings()) + ".";
  }

  public void print(PrintWriter out) {
    Table.print(table(), 1, out);
    List<String> paragraphs = new ArrayList<>();
    headline().ifPresent(paragraphs::add);
    paragraphs.addAll(results.notes());
    results.systems().forEach(system -> paragraphs.add(settings(system)));
    paragraphs.add(results.environment().text());
    paragraphs.forEach(text -> out.printf("%n%s%n", wrap(text)));
    out.println();
    results.problems().forEach(problem -> out.println("PROBLEM: " + problem));
    out.println(results.problems().isEmpty() ? "OK: " + VERIFIED : "FAILED: see above.");
    out.flush();
  }

  private static String wrap(String text) {
    return text.replaceAll("\\G(.{1," + TEXT_WIDTH + "}|\\S+)(?: |$)", "$1\n").stripTrailing();
  }

  public void addTo(HtmlDocument html) {
    html.line("<section><h2>Picsou and plain Kafka</h2>");
    headline()
        .ifPresent(text -> html.line("<p><strong>%s</strong></p>", HtmlDocument.escape(text)));
    html.table(table());
    results.notes().forEach(html::paragraph);
    html.verdict(results.problems(), VERIFIED);
    html.line("<div class=\"charts\">");
    for (String metric : results.metrics()) {
      String marked = metric.equals(LogDriver.PAUSE) ? KafkaReplicator.NAME : null;
      SpreadChart.add(html, metric, results.systems(), marked, MARK);
    }
    html.line("</div><h3>Settings</h3>");
    results.systems().forEach(system -> html.paragraph(settings(system)));
    html.paragraph(results.environment().text());
    html.line("</section>");
  }
}
