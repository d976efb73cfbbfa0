package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.PluginVersion;
import io.picsou.common.connect.ReplicaTasks;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.isolation.GrpcProviders;
import io.picsou.connect.source.records.OffsetValidator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of the source connectors. Each replica is one task. Source offsets identify each
 * record, so exactly-once delivery is supported.
 */
abstract class AbstractSourceConnector extends SourceConnector {
  private static final Logger LOG = LoggerFactory.getLogger(AbstractSourceConnector.class);

  static {
    // A worker instantiates each connector when it scans the plugin, before any task uses gRPC.
    GrpcProviders.isolate();
  }

  private final ConnectorSettings settings;
  private final Class<? extends Task> task;
  private final OffsetValidator offsets;
  private Map<String, String> properties;
  private int replicas;

  AbstractSourceConnector(
      ConnectorSettings settings, Class<? extends Task> task, OffsetValidator offsets) {
    this.settings = settings;
    this.task = task;
    this.offsets = offsets;
  }

  /** Returns the number of replicas, and so of tasks. */
  int replicas(AbstractConfig config) {
    return RsmReplicas.count(config);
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
      LOG.warn("tasks.max={}: this connector can use only {}", maxTasks, replicas);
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
    altered.forEach((partition, offset) -> {
      if (offset != null) {
        offsets.check(connectorConfig, partition, offset);
      }
    });
    return true;
  }
}
