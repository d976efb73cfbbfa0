package io.picsou.connect.sink;

import io.picsou.common.Setting;
import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.drain.DrainResponder;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Applies the log of one etcd cluster to another, revision by revision, in order and exactly once.
 */
public final class EtcdSinkConnector extends AbstractSinkConnector {
  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.sink(),
          RsmSettings.sink(),
          new SettingsGroup("etcd", etcdSettings(), EtcdConfig::new));

  /** Called by the worker. */
  public EtcdSinkConnector() {
    super(SETTINGS, EtcdSinkTask.class, EtcdSinkTasks.class);
  }

  private static ConfigDef etcdSettings() {
    ConfigDef def = EtcdConfig.defineApplier(EtcdConfig.defineConnection(new ConfigDef()));
    Setting.inPlace(def, DrainResponder.SETTING, ConfigDef.Type.BOOLEAN, true)
        .importance(ConfigDef.Importance.LOW)
        .documentedAs(
            "Whether the sink of a pair reports where its partitions end when picsou connect asks."
                + " For that, it reads one key per second and partition. If false, a failover cannot verify its drain.");
    return def;
  }
}
