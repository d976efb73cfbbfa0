package io.picsou.lab.demo;

import io.picsou.core.protocol.Evidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The directory of one replica: its log file, the properties of its two connectors, and what {@code
 * picsou run} writes.
 */
final class ReplicaFiles {
  private static final String SOURCE = "source.properties";
  private static final String SINK = "sink.properties";
  private static final String STATISTICS = "stats.json";
  private static final String LOG = "log";

  /** JVMs that warm up on a few CPUs pause for longer than replicas usually do. */
  private static final int REORDER_WINDOW_MILLIS = 400;

  private static final String BYZANTINE_THRESHOLDS = "picsou.sending.r=1\npicsou.receiving.r=1";

  private final Path directory;

  private ReplicaFiles(Path directory) {
    this.directory = directory;
  }

  /** Makes the directory of replica i of the sending cluster. */
  static ReplicaFiles sender(Path parent, int replica, List<Integer> ports, boolean byzantine)
      throws IOException {
    String source =
        """
        name=a%1$s-log
        connector.class=io.picsou.connect.source.FileSourceConnector
        rsm.id=a
        file.path=log
        topic=entries
        """;
    String sink =
        """
        name=a%1$s-sender
        connector.class=io.picsou.connect.sink.PicsouSinkConnector
        topics=entries
        """;
    return create(parent, "a", replica, source, sink + link(replica, ports, byzantine));
  }

  /** Makes the directory of replica i of the receiving cluster. */
  static ReplicaFiles receiver(Path parent, int replica, List<Integer> ports, boolean byzantine)
      throws IOException {
    String source =
        """
        name=b%1$s-receiver
        connector.class=io.picsou.connect.source.PicsouSourceConnector
        topic=entries
        """;
    String sink =
        """
        name=b%1$s-log
        connector.class=io.picsou.connect.sink.FileSinkConnector
        topics=entries
        file.path=log
        """;
    return create(parent, "b", replica, source + link(replica, ports, byzantine), sink);
  }

  private static String link(int replica, List<Integer> ports, boolean byzantine) {
    String senders =
        IntStream.range(0, ports.size()).mapToObj(String::valueOf).collect(Collectors.joining(","));
    String receivers =
        IntStream.range(0, ports.size())
            .mapToObj(i -> i + "@127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(","));
    return """
    picsou.link.id=a-to-b
    picsou.replica.id=%s
    picsou.sending.cluster=a
    picsou.sending.replicas=%s
    picsou.receiving.cluster=b
    picsou.receiving.replicas=%s
    picsou.reorder.window.min.ms=%s
    %s
    """
        .formatted(
            replica,
            senders,
            receivers,
            REORDER_WINDOW_MILLIS,
            byzantine ? BYZANTINE_THRESHOLDS : "");
  }

  private static ReplicaFiles create(
      Path parent, String cluster, int replica, String source, String sink) throws IOException {
    Path directory = Files.createDirectories(parent.resolve(cluster + replica));
    Files.writeString(directory.resolve(SOURCE), source.formatted(replica));
    Files.writeString(directory.resolve(SINK), sink.formatted(replica));
    return new ReplicaFiles(directory);
  }

  Path directory() {
    return directory;
  }

  Path log() {
    return directory.resolve(LOG);
  }

  /** Returns the size of the log, or 0 if it does not exist yet. */
  long logBytes() throws IOException {
    return Files.exists(log()) ? Files.size(log()) : 0;
  }

  Path statistics() {
    return directory.resolve(STATISTICS);
  }

  /** Whether the replica has accused another of forged entries. */
  boolean accusesForger() throws IOException {
    try (Stream<String> lines = Files.lines(directory.resolve(ReplicaProcess.OUTPUT))) {
      return lines.anyMatch(line -> line.contains(Evidence.Rule.FORGED_ENTRY.name()));
    }
  }

  /** Returns the arguments for {@code picsou run}, relative to the replica's directory. */
  static List<String> arguments() {
    return List.of(SOURCE, SINK, "--offsets", "offsets", "--stats", STATISTICS);
  }
}
