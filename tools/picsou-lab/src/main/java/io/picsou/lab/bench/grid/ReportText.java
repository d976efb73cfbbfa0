package io.picsou.lab.bench.grid;

import io.picsou.cli.status.Table;
import io.picsou.lab.bench.grid.Report.Claim;
import io.picsou.lab.bench.grid.Report.Section;
import io.picsou.lab.bench.grid.Report.Series;
import io.picsou.lab.bench.grid.Report.Value;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Formats a report as tables for the terminal. */
public final class ReportText {
  private static final String NONE = "-";

  private ReportText() {}

  public static void print(Report report, PrintWriter out) {
    for (Section section : report.graphs()) {
      out.println(section.name() + ", " + section.y().label());
      if (!section.series().isEmpty()) {
        Table.print(rows(section), 1, out);
      }
      section
          .gapsByReason()
          .forEach((reason, what) -> out.println("  not measured: " + what + ": " + reason));
      out.println();
    }
    out.println("Claims");
    List<List<String>> claims = claims(report.claims());
    Table.print(claims, claims.get(0).size(), out);
    if (!report.damaged().isEmpty()) {
      out.println();
    }
    report
        .damaged()
        .forEach(damage -> out.println("damaged: " + damage.file() + ": " + damage.reason()));
  }

  private static List<List<String>> rows(Section section) {
    List<List<String>> rows = new ArrayList<>();
    List<String> header = new ArrayList<>(List.of(section.x().label()));
    section.series().forEach(series -> header.add(series.title()));
    rows.add(header);
    for (int x : section.positions()) {
      List<String> row = new ArrayList<>(List.of(section.x().text(x)));
      for (Series series : section.series()) {
        row.add(cell(section, series, section.value(series.label(), series.kind(), x)));
      }
      rows.add(row);
    }
    return rows;
  }

  private static String cell(Section section, Series series, Optional<Value> value) {
    return value
        .map(found ->
            Figures.rate(section.y(), found.median())
                + Figures.toAta(section, series.kind(), series.label(), found)
                    .map(ratio -> " (" + ratio + ")")
                    .orElse(""))
        .orElse(NONE);
  }

  private static List<List<String>> claims(List<Claim> claims) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("claim", "published", "simulated", "measured"));
    claims.forEach(c -> rows.add(List.of(c.claim(), c.published(), c.simulated(), c.measured())));
    return rows;
  }
}
