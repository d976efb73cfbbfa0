package io.picsou.connect.source;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.SettingsGroup;
import io.picsou.connect.source.internal.records.OffsetFormat;
import io.picsou.rsm.algorand.AlgorandConfig;
import io.picsou.rsm.algorand.AlgorandLog;
import org.apache.kafka.common.config.ConfigDef;

/** Reads the blocks of an Algorand network from one node. Each round becomes one entry. */
public final class AlgorandSourceConnector extends AbstractSourceConnector {
  static final OffsetFormat OFFSETS =
      OffsetFormat.withFields(AlgorandLog.marks(), AlgorandLog::isMark);

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.source(),
          RsmSettings.source(),
          new SettingsGroup(
              "Algorand", AlgorandConfig.define(new ConfigDef()), AlgorandConfig::new));

  /** Called by the worker. */
  public AlgorandSourceConnector() {
    super(SETTINGS, AlgorandSourceTask.class, OFFSETS);
  }
}
