package io.picsou.cli.status;

import io.picsou.cli.status.WorkerJmx.Bean;
import io.picsou.runner.ConnectorProgress;
import io.picsou.runner.StatisticsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/** Reads the metrics of a {@code picsou run} process from its {@code --stats} file. */
final class RunStatistics {
  /** The type of beans that have the name and the state of one connector of the process. */
  static final String CONNECTOR = "run-connector";

  private RunStatistics() {}

  /**
   * Reads all beans.
   *
   * @throws IOException also if the file is older than the given age, as after the process has
   *     ended
   */
  static List<Bean> read(Path file, Duration maxAge)
      throws IOException, MalformedObjectNameException {
    StatisticsFile.Content content = StatisticsFile.read(file);
    if (content == null || content.connectors() == null || content.links() == null) {
      throw new IOException("picsou run --stats has not written this file");
    }
    Duration age = Duration.ofMillis(System.currentTimeMillis() - content.updated());
    if (age.compareTo(maxAge) > 0) {
      throw new IOException("the file is " + age.toSeconds() + " s old");
    }
    List<Bean> beans = new ArrayList<>();
    for (ConnectorProgress each : content.connectors()) {
      beans.add(
          new Bean(
              CONNECTOR, Map.of("name", each.connector()), Map.of("State", each.state().name())));
    }
    for (Map.Entry<String, Map<String, Long>> each : content.links().entrySet()) {
      Map<String, Object> metrics = new TreeMap<>(each.getValue());
      // The file has only whole numbers, so it truncates the ratio, and has 0 for an unknown age.
      metrics.remove("CompressionRatio");
      metrics.remove(CopyStatus.METRIC);
      beans.add(WorkerJmx.bean(new ObjectName(each.getKey()), metrics));
    }
    return beans;
  }
}
