package io.picsou.bench.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A JSON file with the metrics of a running pipeline.
 *
 * @deprecated use {@link io.picsou.runner.StatisticsFile}
 */
@Deprecated
public final class StatisticsFile {
  /**
   * The content of the file.
   *
   * @param updated when it was written, in milliseconds since 1970
   * @param connectors the progress of each connector
   * @param links the numbers of each MBean in the domain {@code io.picsou}, by the bean's name
   */
  public record Content(
      long updated, List<ConnectorProgress> connectors, Map<String, Map<String, Long>> links) {}

  private StatisticsFile() {}

  /** Replaces the file. */
  public static void write(Path file, List<ConnectorProgress> connectors) throws IOException {
    io.picsou.runner.StatisticsFile.write(
        file, connectors.stream().map(ConnectorProgress::successor).toList());
  }

  /**
   * Reads a file that {@code picsou run --stats} writes.
   *
   * @return null if there is none yet
   */
  public static Content read(Path file) throws IOException {
    io.picsou.runner.StatisticsFile.Content read = io.picsou.runner.StatisticsFile.read(file);
    return read == null
        ? null
        : new Content(
            read.updated(),
            read.connectors().stream().map(ConnectorProgress::of).toList(),
            read.links());
  }
}
