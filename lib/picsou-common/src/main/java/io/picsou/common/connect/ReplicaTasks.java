package io.picsou.common.connect;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * Maps replicas to tasks, for connectors that run all replicas of a cluster. Task i of a source is
 * replica i, and writes its copy of the log to partition i.
 */
public final class ReplicaTasks {
  /**
   * Passes the replica number to a task. It has none of Picsou's prefixes, because it is not a user
   * setting.
   */
  private static final String REPLICA = "task.replica";

  private static final String TASKS_MAX = "tasks.max";
  private static final String PARTITIONS = "topic.creation.default.partitions";

  private ReplicaTasks() {}

  /**
   * Rejects fewer tasks or partitions than replicas. Two replicas in one task would fail together,
   * and a producer waits forever for a partition that does not exist.
   *
   * @param setting the setting that lists the replicas
   */
  public static void requireEnough(AbstractConfig config, String setting, int replicas) {
    require(config, TASKS_MAX, setting, replicas, "1");
    require(config, PARTITIONS, setting, replicas, Integer.toString(replicas));
  }

  private static void require(
      AbstractConfig config, String key, String setting, int replicas, String defaultValue) {
    String given = RecordSettings.text(config, key).trim();
    String text = given.isEmpty() ? defaultValue : given;
    // Connect itself rejects non-numbers. A partition count of -1 means the broker's default.
    if (text.matches("[0-9]{1,9}") && Integer.parseInt(text) < replicas) {
      throw new ConfigException(
          key,
          text,
          "%s lists %s replicas, and each needs one of its own: set %s=%s or more"
              .formatted(setting, replicas, key, replicas));
    }
  }

  /** The settings of each replica's task. */
  public static List<Map<String, String>> configs(Map<String, String> settings, int replicas) {
    if (replicas == 1) {
      return List.of(settings);
    }
    return IntStream.range(0, replicas)
        .mapToObj(replica -> {
          Map<String, String> own = new HashMap<>(settings);
          own.put(REPLICA, Integer.toString(replica));
          return Map.copyOf(own);
        })
        .toList();
  }

  /** Returns a task's replica number, which is 0 if the connector has only one replica. */
  public static int replica(Map<String, String> settings) {
    return Integer.parseInt(settings.getOrDefault(REPLICA, "0"));
  }

  /**
   * Returns the settings with {@code picsou.replica.id} set to the replica, unless it is already
   * set.
   */
  public static Map<String, String> asReplica(Map<String, String> settings, int replica) {
    Map<String, String> own = new HashMap<>(settings);
    own.putIfAbsent("picsou.replica.id", Integer.toString(replica));
    return own;
  }
}
