package io.picsou.connect.source;

import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.source.internal.capture.CaptureConfig;
import io.picsou.connect.source.internal.capture.CaptureOffset;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * Captures the changes of an etcd cluster as one record per key, which any sink can read. It runs
 * one task, and writes nothing to etcd.
 */
public final class EtcdCdcSourceConnector extends SourceConnector {
  private Map<String, String> properties;

  /** Called by the worker. */
  public EtcdCdcSourceConnector() {}

  @Override
  public String version() {
    return PluginVersion.current();
  }

  @Override
  public ConfigDef config() {
    return CaptureConfig.SETTINGS.definition();
  }

  @Override
  public Config validate(Map<String, String> connectorConfigs) {
    return CaptureConfig.SETTINGS.validate(connectorConfigs);
  }

  @Override
  public void start(Map<String, String> props) {
    properties = Map.copyOf(CaptureConfig.SETTINGS.parse(props).originalsStrings());
  }

  @Override
  public Class<? extends Task> taskClass() {
    return EtcdCdcSourceTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return List.of(properties);
  }

  @Override
  public void stop() {
    // The connector holds no resources.
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> connectorConfig) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public boolean alterOffsets(
      Map<String, String> connectorConfig, Map<Map<String, ?>, Map<String, ?>> altered) {
    altered.forEach(
        (partition, offset) -> {
          if (offset != null) {
            checkPartition(connectorConfig, partition);
            CaptureOffset.parse(offset);
          }
        });
    return true;
  }

  /** Rejects an offset that would be stored but never used. */
  private static void checkPartition(Map<String, String> config, Map<String, ?> partition) {
    List<Map<String, String>> used =
        CaptureConfig.of(config).prefixes().stream().map(CaptureOffset::partition).toList();
    if (!used.contains(partition)) {
      throw new ConnectException(
          "Source partition %s is not one of this connector's: %s.".formatted(partition, used));
    }
  }
}
