package io.picsou.cli.shim;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.cli.process.ErrorReport;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.ProgressDisplay;
import io.picsou.cli.process.StopConditions;
import io.picsou.cli.process.TransferSummary;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/**
 * The part that both shim subcommands share: it waits for a stop condition, and prints the results.
 */
final class ShimRun {
  private static final long TICK_MILLIS = 100;

  /**
   * Gives uniform access to a producer shim or a consumer shim.
   *
   * @param counters all counters
   * @param activity a number that changes with any progress
   * @param entries the number of completed entries
   * @param bytes the size of the completed entries
   * @param time the time that the completed entries took
   * @param crossedBytes the traffic of the Kafka client, which is known only until it is closed
   * @param drained whether all entries that were read are completed
   * @param failure the error that stopped the shim, or null
   */
  record View(
      Supplier<Record> counters,
      Supplier<Long> activity,
      Supplier<Long> entries,
      Supplier<Long> bytes,
      Supplier<Duration> time,
      Supplier<Long> crossedBytes,
      BooleanSupplier drained,
      Supplier<Throwable> failure) {}

  @Mixin private StopConditions stop;

  @Option(names = "--json", description = "Print the results as one JSON object at the end.")
  private boolean json;

  @Spec(Target.MIXEE)
  private CommandSpec spec;

  private long crossedBytes;

  /** Waits until it is time to stop, showing progress. */
  void await(View view, Interruption interruption) throws InterruptedException {
    stop.begin();
    try (ProgressDisplay progress = ProgressDisplay.start(spec.name(), -1)) {
      do {
        Thread.sleep(TICK_MILLIS);
        progress.to(view.entries().get());
      } while (view.failure().get() == null
          && !interruption.requested()
          && !stop.met(view.activity().get(), view.drained().getAsBoolean()));
    }
    crossedBytes = view.crossedBytes().get();
  }

  /** Prints the results of a closed shim and any failure, and returns the exit code. */
  int report(View view) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    var summary = new TransferSummary(view.entries().get(), view.time().get(), crossedBytes);
    double rate = summary.perSecond(summary.entries());
    double megabytesPerSecond = summary.perSecond(view.bytes().get()) / 1e6;
    if (json) {
      Map<String, Object> results = new LinkedHashMap<>();
      results.put("seconds", summary.seconds());
      results.put("entriesPerSecond", rate);
      results.put("megabytesPerSecond", megabytesPerSecond);
      results.put("crossedBytes", crossedBytes);
      results.put("counters", view.counters().get());
      out.println(JsonMapper.builder().build().writeValueAsString(results));
    } else {
      out.printf(
          Locale.ROOT,
          "%d entries, from the first to the last %.1f s: %.0f entries/s, %.1f MB/s%n",
          view.entries().get(),
          summary.seconds(),
          rate,
          megabytesPerSecond);
      out.println(view.counters().get());
      spec.commandLine().getErr().println(summary.line());
    }
    out.flush();
    Throwable failure = view.failure().get();
    String problem = failure == null ? stop.problem() : ErrorReport.describe(failure);
    if (problem == null) {
      return ExitCode.OK;
    }
    spec.commandLine().getErr().println(problem);
    return ExitCode.SOFTWARE;
  }
}
