package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.connect.source.resilientdb.ResilientDbConfig;
import io.picsou.connect.source.resilientdb.ResilientDbLog;
import org.apache.kafka.common.config.ConfigDef;

/** Reads the transaction batches of a ResilientDB cluster from one of its replicas. */
public final class ResilientDbSourceConnector extends AbstractSourceConnector {
  static final OffsetFormat OFFSETS =
      OffsetFormat.withFields(ResilientDbLog.marks(), ResilientDbLog::isMark);

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.source(),
          RsmSettings.source(),
          new SettingsGroup(
              "ResilientDB", ResilientDbConfig.define(new ConfigDef()), ResilientDbConfig::new));

  /** Called by the worker. */
  public ResilientDbSourceConnector() {
    super(SETTINGS, ResilientDbSourceTask.class, OFFSETS);
  }
}
