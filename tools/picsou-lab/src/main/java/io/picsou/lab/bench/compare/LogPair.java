package io.picsou.lab.bench.compare;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.replica.SinkPlan;
import io.picsou.lab.bench.replica.SourcePlan;
import io.picsou.lab.bench.workload.PayloadReader;
import io.picsou.rsm.file.FileLogAppender;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A generated log or a log file as the source, and a log file for each durable receiver.
 *
 * @param directory for the receivers' log files
 */
record LogPair(SourcePlan source, Workload workload, Path directory) implements RsmPair {
  private static final int RUN_BYTES = 1 << 20;

  /**
   * Returns a factory whose pairs share one source. If that is a log file, it is written now.
   *
   * @param fileBytes the size of that file
   */
  static RsmPair.Factory factory(Workload workload, Path directory, long fileBytes)
      throws InterruptedException {
    SourcePlan source =
        workload.source() == Source.FILE
            ? write(workload, directory.resolve("source"), fileBytes)
            : SourcePlan.generated(workload.payloads(), workload.entriesPerSecond());
    return trialDirectory -> new LogPair(source, workload, trialDirectory);
  }

  private static SourcePlan write(Workload workload, Path file, long fileBytes)
      throws InterruptedException {
    long entries = Math.max(1, fileBytes / (EntryCodec.OVERHEAD_BYTES + workload.bytes()));
    try (PayloadReader generator = new PayloadReader(workload.payloads(), 0);
        FileLogAppender log = FileLogAppender.open(file)) {
      while (log.last() < entries) {
        Frame run = generator.read(RUN_BYTES, Duration.ZERO);
        log.append(run.slice(run.first(), Math.min(run.last(), entries)));
      }
      log.force();
    }
    return new SourcePlan(null, file.toString(), null, false, entries, workload.entriesPerSecond());
  }

  @Override
  public SourcePlan source(int link, int replica) {
    return source;
  }

  @Override
  public SinkPlan sink(int link, int replica, boolean gaps) {
    String file = directory.resolve("log-" + link + "-" + replica).toString();
    return new SinkPlan(workload.durable() ? file : null, gaps, workload.openLoop());
  }
}
