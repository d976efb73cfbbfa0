package io.picsou.connect.sink;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.SettingsGroup;
import io.picsou.rsm.file.FileConfig;

/**
 * Writes a log to a file. If the source is a file of the same format, the result is a byte-for-byte
 * copy.
 */
public final class FileSinkConnector extends AbstractSinkConnector {
  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.sink(),
          RsmSettings.sink(),
          new SettingsGroup("Log file", FileConfig.applierSettings(), FileConfig::checkApplier));

  /** Called by the worker. */
  public FileSinkConnector() {
    super(SETTINGS, FileSinkTask.class, null);
  }
}
