package io.picsou.lab.demo;

import io.picsou.lab.demo.DemoReport.Kill;
import io.picsou.lab.demo.DemoReport.LogReport;
import java.io.PrintWriter;
import java.util.Locale;

/** Prints the demo's report as text. */
public final class DemoText {
  private static final int DIGEST_DIGITS = 16;

  private DemoText() {}

  public static void print(DemoReport report, PrintWriter out) {
    line(
        out,
        "Committed on A  %,d entries of 0 B to 1 MB, %.1f MB",
        report.entries(),
        report.bytes() / 1e6);
    line(
        out,
        "Throughput      %,.0f entries/s at peak; %,.0f entries/s, %.1f MB/s after the warm-up",
        report.bestEntriesPerSecond(),
        report.entriesPerSecond(),
        report.megabytesPerSecond());
    line(
        out,
        "Copies          %.3f per entry between the clusters before the kills; %.3f overall",
        report.copiesBeforeKill(),
        report.copiesInAll());
    for (Kill kill : report.kills()) {
      line(
          out,
          "Killed          %s after %.1f s, at entry %,d; the others paused for %.1f s at most",
          kill.replica(),
          kill.atSeconds(),
          kill.committed(),
          kill.pauseSeconds());
    }
    if (report.forgery() != null) {
      line(out, "Forged          %s", report.forgery());
    }
    line(out, "");
    report.logs().forEach(log -> print(log, out));
    line(out, "");
    report.problems().forEach(problem -> line(out, "PROBLEM: %s", problem));
    line(
        out,
        report.ok()
            ? "OK: every surviving log on B is byte-identical to A's."
            : "FAILED: see above.");
  }

  private static void print(LogReport log, PrintWriter out) {
    line(
        out,
        "%s  %,9d entries  sha256 %s…  %s",
        log.replica(),
        log.entries(),
        log.sha256().substring(0, DIGEST_DIGITS),
        log.verdict());
  }

  private static void line(PrintWriter out, String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
