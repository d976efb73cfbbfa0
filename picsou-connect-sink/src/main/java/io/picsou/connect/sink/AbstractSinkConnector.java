package io.picsou.connect.sink;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.PluginVersion;
import io.picsou.common.isolation.GrpcProviders;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.SinkConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of the sink connectors. Partition i of the topic is replica i's copy of the log. A
 * connector either lets any number of tasks share the partitions, or acts as a single replica with
 * one task.
 */
abstract class AbstractSinkConnector extends SinkConnector {
  private static final Logger LOG = LoggerFactory.getLogger(AbstractSinkConnector.class);

  static {
    // A worker instantiates each connector when it scans the plugin, before any task uses gRPC.
    GrpcProviders.isolate();
  }

  private final ConnectorSettings settings;
  private final Class<? extends Task> singleReplicaTask;
  private final Class<? extends Task> perPartitionTask;
  private Map<String, String> properties;
  private boolean isSingleReplica;

  /**
   * @param singleReplicaTask the task class of a connector that acts as a single replica
   * @param perPartitionTask the task class that accepts any partitions
   */
  AbstractSinkConnector(
      ConnectorSettings settings,
      Class<? extends Task> singleReplicaTask,
      Class<? extends Task> perPartitionTask) {
    this.settings = settings;
    this.singleReplicaTask = singleReplicaTask;
    this.perPartitionTask = perPartitionTask;
  }

  /** Returns true if the connector acts as a single replica with these settings. */
  boolean isSingleReplica(AbstractConfig config) {
    return false;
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
    LoggerFactory.getLogger(getClass()).info("Starting with Picsou {}", PluginVersion.build());
    AbstractConfig config = settings.parse(props);
    isSingleReplica = isSingleReplica(config);
    properties = Map.copyOf(config.originalsStrings());
  }

  @Override
  public final Class<? extends Task> taskClass() {
    return isSingleReplica ? singleReplicaTask : perPartitionTask;
  }

  @Override
  public final List<Map<String, String>> taskConfigs(int maxTasks) {
    if (!isSingleReplica) {
      return Collections.nCopies(maxTasks, properties);
    }
    if (maxTasks > 1) {
      LOG.warn("tasks.max={}: a connector is one replica and runs one task", maxTasks);
    }
    return List.of(properties);
  }

  @Override
  public final void stop() {
    // The connector holds no resources.
  }
}
