package io.picsou.connect.source;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.config.ReplicaTasks;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.source.internal.records.OffsetFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of the source connectors. Each replica is one task. Source offsets contain the
 * sequence number, so exactly-once delivery is supported.
 */
abstract class AbstractSourceConnector extends SourceConnector {
  private static final Logger LOG = LoggerFactory.getLogger(AbstractSourceConnector.class);

  /** The settings that identify the source state machine. Each connector has one of them. */
  private static final List<String> RSM_ID_SETTINGS =
      List.of(RsmSettings.ID, "picsou.sending.cluster");

  private final ConnectorSettings settings;
  private final Class<? extends Task> task;
  private final OffsetFormat offsets;
  private Map<String, String> properties;
  private int replicas;

  AbstractSourceConnector(
      ConnectorSettings settings, Class<? extends Task> task, OffsetFormat offsets) {
    this.settings = settings;
    this.task = task;
    this.offsets = offsets;
  }

  /** Returns the number of replicas, and so of tasks. */
  int replicas(AbstractConfig config) {
    return 1;
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  @Override
  public final ConfigDef config() {
    return settings.definition();
  }

  @Override
  public final Config validate(Map<String, String> connectorConfigs) {
    return settings.validate(connectorConfigs);
  }

  @Override
  public final void start(Map<String, String> props) {
    AbstractConfig config = settings.parse(props);
    replicas = replicas(config);
    properties = Map.copyOf(config.originalsStrings());
  }

  @Override
  public final Class<? extends Task> taskClass() {
    return task;
  }

  @Override
  public final List<Map<String, String>> taskConfigs(int maxTasks) {
    if (maxTasks > replicas) {
      LOG.warn(
          "tasks.max={}: each replica is one task, and this connector has only {}",
          maxTasks,
          replicas);
    }
    return ReplicaTasks.configs(properties, replicas);
  }

  @Override
  public final void stop() {
    // The connector holds no resources.
  }

  @Override
  public final ExactlyOnceSupport exactlyOnceSupport(Map<String, String> connectorConfig) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public final boolean alterOffsets(
      Map<String, String> connectorConfig, Map<Map<String, ?>, Map<String, ?>> altered) {
    offsets.check(altered);
    altered.forEach((partition, offset) -> checkRsmId(connectorConfig, partition, offset));
    return true;
  }

  /** Rejects an offset for a different log, because it would be stored but never used. */
  private static void checkRsmId(
      Map<String, String> config, Map<String, ?> partition, Map<String, ?> offset) {
    for (String key : RSM_ID_SETTINGS) {
      String rsm = config.get(key);
      String found = String.valueOf(partition.get(OffsetFormat.RSM)).replaceFirst("/[0-9]+$", "");
      if (offset != null
          && rsm != null
          && !rsm.trim().equals(found)
          && !rsm.trim().equals(partition.get(OffsetFormat.RSM))) {
        throw new ConnectException(
            "Source partition %s is not this connector's: its %s is '%s'. Correct one of them."
                .formatted(partition, key, rsm));
      }
    }
  }
}
