package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.cli.status.ParallelQuery;
import io.picsou.cli.status.StatusText;
import io.picsou.standby.pair.control.LogConnectors;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.logs.ComparisonReport;
import io.picsou.standby.pair.logs.LinkView;
import io.picsou.standby.pair.logs.LogStatus;
import io.picsou.standby.pair.logs.LogVerifier;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.RestSecurity;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;

/**
 * {@code picsou connect status} and {@code verify} for a pair of log files.
 *
 * @param timeout the value of {@code --give-up}
 */
record LogCommands(LogAndCopy files, RestSecurity login, Duration timeout, PrintWriter out) {
  /**
   * The JSON output of the status. The numbers are null if there is a problem with a hop.
   *
   * @param entries the last entry that a majority of the readers has read
   */
  record Report(
      Long entries,
      Long entriesBehind,
      Double secondsBehind,
      Long unreadBytes,
      List<String> problems) {}

  /** Prints the lag or the problems, and returns the exit code. */
  int status(long maxAgeSeconds, boolean json) throws IOException, InterruptedException {
    ParallelQuery query = new ParallelQuery(timeout);
    List<LinkView> sides = new ArrayList<>();
    // The copies come first, so that no true one is ahead of the log.
    for (PairSide side : List.of(files.to(), files.from())) {
      Callable<List<LinkView>> question = () -> List.of(observe(side));
      sides.addAll(query.run(Map.of("The Connect cluster of " + side, question)));
    }
    LinkView view = LinkView.of(files.newLink(), sides);
    LogStatus status = new LogStatus(view);
    List<String> problems = new ArrayList<>(query.unreachable());
    if (problems.isEmpty()) {
      LinkView.requireOwn(view.link(), view.connectors());
      problems.addAll(status.problems());
    }
    Report report =
        problems.isEmpty()
            ? new Report(
                status.logEntries(),
                status.entriesBehind(),
                status.secondsBehind(),
                status.unreadBytes(),
                problems)
            : new Report(null, null, null, null, problems);
    if (problems.isEmpty() && maxAgeSeconds > 0 && status.secondsBehind() > maxAgeSeconds) {
      problems.add("%s Entries have waited for over %s s.".formatted(status.lag(), maxAgeSeconds));
    }
    if (json) {
      out.println(JsonMapper.builder().build().writeValueAsString(report));
    } else {
      print(problems.isEmpty() ? List.of(status.lag()) : problems);
    }
    out.flush();
    return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  /** Each side needs its own session, because a request that has timed out may still use one. */
  private LinkView observe(PairSide side) throws InterruptedException {
    try (PairSession session = open(ProgressOutput.silent())) {
      return new LogConnectors(session, files).observe(side);
    }
  }

  /** Prints the result of the comparison, and returns the exit code. */
  int verify(ProgressOutput progress) throws InterruptedException {
    try (PairSession session = open(progress)) {
      session.contactAll();
      LinkView view = new LogConnectors(session, files).observe();
      ComparisonReport report =
          new LogVerifier(view, session.workers()::at, progress, timeout).run();
      progress.close();
      print(report.lines());
      print(new LogStatus(view).problems());
      return report.isProven() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
  }

  private PairSession open(ProgressOutput progress) {
    return new PairSession(files.pair(), login, progress, timeout, /* lost= */ null);
  }

  private void print(List<String> lines) {
    lines.forEach(line -> out.println(StatusText.printable(line)));
    out.flush();
  }
}
