package io.picsou.connect.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * Connectors that run all replicas of a side: task i of a source is replica i, and writes its copy
 * of the log to partition i of the topic.
 */
public final class ReplicaTasks {
  /** Tells a task its replica. Of no setting's family, so that users cannot take it for one. */
  private static final String REPLICA = "task.replica";

  private static final String TASKS_MAX = "tasks.max";
  private static final String PARTITIONS = "topic.creation.default.partitions";

  private ReplicaTasks() {}

  /**
   * Refuses fewer tasks or partitions than replicas: one task for two replicas would let them fail
   * together, and a producer waits for ever for a partition that does not exist.
   *
   * @param setting the one that lists the replicas
   */
  public static void requireEnough(AbstractConfig config, String setting, int replicas) {
    require(config, TASKS_MAX, setting, replicas, "1");
    require(config, PARTITIONS, setting, replicas, Integer.toString(replicas));
  }

  private static void require(
      AbstractConfig config, String key, String setting, int replicas, String preset) {
    String given = RecordSettings.text(config, key).trim();
    String text = given.isEmpty() ? preset : given;
    // Connect itself refuses what is no number; -1 partitions means the broker's default.
    if (text.matches("[0-9]{1,9}") && Integer.parseInt(text) < replicas) {
      throw new ConfigException(
          key,
          text,
          "%s lists %d replicas, and each needs one of its own: set %s=%d or more"
              .formatted(setting, replicas, key, replicas));
    }
  }

  /** The settings of each replica's task. */
  public static List<Map<String, String>> configs(Map<String, String> settings, int replicas) {
    if (replicas == 1) {
      return List.of(settings);
    }
    return IntStream.range(0, replicas)
        .mapToObj(
            replica -> {
              Map<String, String> own = new HashMap<>(settings);
              own.put(REPLICA, Integer.toString(replica));
              return Map.copyOf(own);
            })
        .toList();
  }

  /** The replica that a task is, from its settings; 0 in a connector that is one replica. */
  public static int replica(Map<String, String> settings) {
    return Integer.parseInt(settings.getOrDefault(REPLICA, "0"));
  }

  /** The settings of one end of a link, which name the replica unless they did before. */
  public static Map<String, String> asReplica(Map<String, String> settings, int replica) {
    Map<String, String> own = new HashMap<>(settings);
    own.putIfAbsent("picsou.replica.id", Integer.toString(replica));
    return own;
  }
}
