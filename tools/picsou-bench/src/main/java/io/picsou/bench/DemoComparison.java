package io.picsou.bench;

import io.picsou.bench.compare.ClusterOptions;
import io.picsou.bench.compare.ClusterOptions.Preset;
import io.picsou.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.bench.compare.CompareOptions;
import io.picsou.bench.compare.CompareOptions.Hosting;
import io.picsou.bench.compare.CompareOptions.Source;
import io.picsou.bench.compare.CompareOptions.Timing;
import io.picsou.bench.compare.CompareOptions.Workload;
import io.picsou.bench.compare.CompareResult;
import io.picsou.bench.compare.CompareText;
import io.picsou.bench.compare.Comparison;
import io.picsou.bench.compare.Contenders;
import io.picsou.bench.replica.FaultMode;
import io.picsou.cli.HeadToHead;
import io.picsou.cli.Picsou;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The quick comparison of all systems that {@code picsou demo --compare} runs. */
public final class DemoComparison implements HeadToHead {
  private static final int REPLICAS = 4;
  private static final int BYTES = 1000;
  private static final Timing TIMING = new Timing(1, 2, 1);

  static CompareOptions options() {
    return new CompareOptions(
        Contenders.names(),
        new ClusterOptions(
            REPLICAS,
            REPLICAS,
            List.of(),
            new ThresholdOptions(Preset.CRASH, null, null),
            FaultMode.CORRECT,
            false),
        new Workload(BYTES, Source.GENERATOR, 0, /* durable= */ true),
        TIMING,
        new Hosting(false, Hosting.DEFAULT_JAVA),
        Map.of());
  }

  @Override
  public Result run(String version, Path directory, Interruption interruption)
      throws IOException, InterruptedException {
    CompareOptions options = options();
    try (Progress progress = Progress.start("measured ms", Comparison.total(options).toMillis())) {
      Comparison.Watch watch =
          (what, done) -> {
            progress.to(done.toMillis());
            if (interruption.requested()) {
              throw new InterruptedException("interrupted");
            }
          };
      Comparison comparison = new Comparison(options, Picsou.class, version, directory, watch);
      return result(comparison.withCeiling(false).run());
    }
  }

  static Result result(CompareResult measured) {
    StringWriter text = new StringWriter();
    CompareText.printBrief(measured, new PrintWriter(text, true));
    return new Result(
        text.toString(),
        CompareText.summary(measured),
        CompareText.brief(measured),
        measured.problems(),
        measured);
  }
}
