package io.picsou.runner;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The settings of a {@link Pipeline}.
 *
 * @param offsets the file that stores the source connectors' offsets
 * @param commitInterval the maximum time between two {@code preCommit} calls to a sink; it is
 *     called sooner if its topic is full
 * @param topicBytes the maximum size of the unconfirmed records in an in-memory topic; one batch of
 *     a source always fits
 * @param topicRecords the maximum number of those records
 * @param stopTimeout how long each connector task may take to stop
 */
public record PipelineOptions(
    Path offsets,
    Duration commitInterval,
    long topicBytes,
    int topicRecords,
    Duration stopTimeout) {

  /** The defaults, with offsets in the given file. */
  public static PipelineOptions of(Path offsets) {
    return new PipelineOptions(
        offsets, Duration.ofMillis(50), 48L << 20, 1 << 18, Duration.ofSeconds(20));
  }

  /**
   * Returns {@link #topicBytes}, or less if the connectors' topics would together take more than a
   * quarter of the heap. The links need the rest for their windows and their retention.
   */
  public long topicBytesFor(List<ConnectorFile> connectors, long heapBytes) {
    long topics =
        connectors.stream()
            .map(connector -> connector.settings().get("topic"))
            .filter(Objects::nonNull)
            .distinct()
            .count();
    return Math.min(topicBytes, heapBytes / 4 / Math.max(1, topics));
  }
}
