package io.picsou.connect.sink;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.PluginVersion;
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
 * What the sink connectors have in common. Partition i of a log's topic is replica i's copy, and
 * any number of tasks share the partitions; or the connector is one replica, and one task.
 */
abstract class AbstractSinkConnector extends SinkConnector {
  private static final Logger LOG = LoggerFactory.getLogger(AbstractSinkConnector.class);

  private final ConnectorSettings settings;
  private final Class<? extends Task> single;
  private final Class<? extends Task> shared;
  private Map<String, String> properties;
  private boolean isSingle;

  /**
   * @param single the task of a connector that is one replica
   * @param shared the task that takes any partitions, or null if there can only be one
   */
  AbstractSinkConnector(
      ConnectorSettings settings, Class<? extends Task> single, Class<? extends Task> shared) {
    this.settings = settings;
    this.single = single;
    this.shared = shared;
  }

  /** Whether the settings make the connector one replica. */
  boolean isSingle(AbstractConfig config) {
    return shared == null;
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
    isSingle = isSingle(settings.parse(props));
    properties = Map.copyOf(props);
  }

  @Override
  public final Class<? extends Task> taskClass() {
    return isSingle ? single : shared;
  }

  @Override
  public final List<Map<String, String>> taskConfigs(int maxTasks) {
    if (!isSingle) {
      return Collections.nCopies(maxTasks, properties);
    }
    if (maxTasks > 1) {
      LOG.warn("tasks.max={}: a connector is one replica and runs one task", maxTasks);
    }
    return List.of(properties);
  }

  @Override
  public final void stop() {
    // Nothing runs but the task.
  }
}
