package io.picsou.connect.source;
import io.picsou.connect.source.internal.records.OffsetFormat;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.ReplicaTasks;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.SettingsGroup;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdLogReader;
import io.picsou.transport.settings.SettingList;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Reads the committed log of an etcd cluster at one of its members: one revision, one record. */
public final class EtcdSourceConnector extends AbstractSourceConnector {
  /** The offset's name for the id of the etcd cluster that was read. */
  static final String CLUSTER_ID = "cluster_id";

  /** The offset's name for a digest of the last revision that was read. */
  static final String DIGEST = "digest";

  /**
   * The offset's name for the sequence less the revision. It is there once a snapshot has changed
   * that. Older versions refuse such an offset, for they would read on at a wrong revision.
   */
  static final String SHIFT = "shift";

  static final OffsetFormat OFFSETS =
      new OffsetFormat(
          Map.of(
              CLUSTER_ID,
              value -> value instanceof String,
              DIGEST,
              value -> value instanceof String text && EtcdLogReader.isDigest(text),
              SHIFT,
              value -> value instanceof Long || value instanceof Integer));

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.source(),
          RsmSettings.source(),
          new SettingsGroup(
              "etcd",
              EtcdConfig.defineReader(EtcdConfig.defineConnection(new ConfigDef())),
              EtcdSourceConnector::check));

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
