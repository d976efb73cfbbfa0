package io.picsou.connect.source;

import io.picsou.common.SettingList;
import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.ReplicaTasks;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdOffset;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Reads the committed log of an etcd cluster, with one task per member. Each revision becomes one
 * entry.
 */
public final class EtcdSourceConnector extends AbstractSourceConnector {
  /** The offset field that holds the ID of the etcd cluster. */
  static final String CLUSTER_ID = "cluster_id";

  /** The offset field that holds a digest of the last revision read. */
  static final String DIGEST = "digest";

  /**
   * The offset field that holds the sequence number minus the revision. It is present once a
   * snapshot has changed that difference.
   */
  static final String SHIFT = "shift";

  static final OffsetFormat OFFSETS =
      new OffsetFormat(
          Map.of(
              OffsetLinkSetting.FIELD,
              value -> value instanceof String,
              CLUSTER_ID,
              value -> value instanceof String,
              DIGEST,
              value -> value instanceof String text && EtcdOffset.isDigest(text),
              SHIFT,
              value -> value instanceof Long || value instanceof Integer));

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.source(),
          RsmSettings.source(),
          new SettingsGroup(
              "etcd",
              EtcdConfig.defineReader(EtcdConfig.defineConnection(new ConfigDef())),
              EtcdSourceConnector::check),
          new SettingsGroup("Offsets", OffsetLinkSetting.define(new ConfigDef())));

  /** Called by the worker. */
  public EtcdSourceConnector() {
    super(SETTINGS, EtcdSourceTask.class, OFFSETS);
  }

  private static void check(AbstractConfig config) {
    new EtcdConfig(config);
    ReplicaTasks.requireEnough(config, EtcdConfig.ENDPOINTS, members(config));
  }

  private static int members(AbstractConfig config) {
    return SettingList.items(EtcdConfig.ENDPOINTS, config.getList(EtcdConfig.ENDPOINTS)).size();
  }

  @Override
  int replicas(AbstractConfig config) {
    return members(config);
  }
}
