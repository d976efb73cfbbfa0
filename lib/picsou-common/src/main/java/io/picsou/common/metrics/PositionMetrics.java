package io.picsou.common.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * Publishes how far a task has come in its log. The tags name the topic and the log, so that an
 * alert can compare connectors without knowing their names.
 */
public final class PositionMetrics {
  /** What a task does with the log. The first two write a topic, and the others read one. */
  public enum Role {
    READER,
    RECEIVER,
    SENDER,
    WRITER
  }

  /** The component names are metric names. */
  private record Position(double entry, int replicas, long revision) {}

  /**
   * The setting in which {@code picsou connect} records the link of a pair of log files. It
   * replaces the name of the log, which is that of its side, and so the same for all logs of that
   * side.
   */
  public static final String PAIR_LINK = "command.link.id";

  /**
   * The setting in which the command counts its changes of such a connector. Tasks publish it, so
   * that the command can distinguish them from those that they replace.
   */
  public static final String PAIR_REVISION = "command.revision";

  private PositionMetrics() {}

  /** Returns the {@link #PAIR_REVISION} in some settings, or 0 if they have no valid one. */
  public static long revision(Map<String, String> settings) {
    String value = settings.getOrDefault(PAIR_REVISION, "");
    return value.matches("\\d{1,18}") ? Long.parseLong(value) : 0;
  }

  /**
   * Publishes a position until the result is closed.
   *
   * @param log the name of the log, which is empty if a sink does not know it in advance
   * @param replicas the number of partitions that the connector needs, or 0 if any number will do
   * @param entry supplies the position, or NaN if it is unknown
   */
  public static MetricRegistration register(
      Role role,
      Map<String, String> settings,
      String log,
      String topic,
      int partition,
      int replicas,
      DoubleSupplier entry) {
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("role", role.name().toLowerCase(Locale.ROOT));
    // picsou status would take a bean with the tag connector for a replica.
    tags.put("name", settings.getOrDefault("name", ""));
    tags.put("log", settings.getOrDefault(PAIR_LINK, log));
    tags.put("topic", topic);
    tags.put("partition", Integer.toString(partition));
    long revision = revision(settings);
    return JmxMetrics.register(
        List.of(
            new MetricGroup(
                "position",
                tags,
                List.of(() -> new Position(entry.getAsDouble(), replicas, revision)))));
  }
}
