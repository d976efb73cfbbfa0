package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.connect.source.algorand.AlgorandConfig;
import io.picsou.connect.source.algorand.AlgorandLog;
import io.picsou.connect.source.records.OffsetFormat;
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
