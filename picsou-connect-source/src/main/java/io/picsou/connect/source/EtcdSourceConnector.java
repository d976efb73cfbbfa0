package io.picsou.connect.source;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.ReplicaTasks;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.SettingsGroup;
import io.picsou.connect.config.internal.OffsetLinkSetting;
import io.picsou.connect.source.internal.records.OffsetFormat;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.read.EtcdOffset;
import io.picsou.transport.settings.SettingList;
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
   * snapshot has changed that difference. Older releases reject such an offset, because they would
   * resume at the wrong revision.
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
