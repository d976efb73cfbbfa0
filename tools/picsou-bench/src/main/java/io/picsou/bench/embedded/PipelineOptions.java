package io.picsou.bench.embedded;

import java.nio.file.Path;
import java.time.Duration;

/**
 * How a {@link Pipeline} runs.
 *
 * @param offsets the file that keeps the source connectors' offsets
 * @param commitInterval the longest pause between two {@code preCommit} calls to a sink
 * @param topicBytes how much an in-memory topic holds that its sinks have not confirmed
 * @param topicRecords the same in records
 * @param stopTimeout how long each connector task may take to stop
 * @deprecated use {@link io.picsou.runner.PipelineOptions}
 */
@Deprecated
public record PipelineOptions(
    Path offsets,
    Duration commitInterval,
    long topicBytes,
    int topicRecords,
    Duration stopTimeout) {

  /** The defaults, with offsets in the given file. */
  public static PipelineOptions of(Path offsets) {
    io.picsou.runner.PipelineOptions usual = io.picsou.runner.PipelineOptions.of(offsets);
    return new PipelineOptions(
        offsets,
        usual.commitInterval(),
        usual.topicBytes(),
        usual.topicRecords(),
        usual.stopTimeout());
  }

  io.picsou.runner.PipelineOptions successor() {
    return new io.picsou.runner.PipelineOptions(
        offsets, commitInterval, topicBytes, topicRecords, stopTimeout);
  }
}
