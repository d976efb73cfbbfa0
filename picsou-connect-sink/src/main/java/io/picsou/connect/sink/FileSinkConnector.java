package io.picsou.connect.sink;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.CopyConnector;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.log.digest.DigestService;
import io.picsou.rsm.file.FileConfig;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Writes a log to a file. If the source is a file of the same format, the result is a byte-for-byte
 * copy.
 */
public final class FileSinkConnector extends AbstractSinkConnector implements CopyConnector {
  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.sink(),
          RsmSettings.sink(),
          RsmReplicas.sink(),
          new SettingsGroup("Log file", FileConfig.applierSettings()),
          DigestService.setting());

  /** Called by the worker. */
  public FileSinkConnector() {
    super(SETTINGS, FileSinkTask.class, FileSinkTasks.class);
  }

  @Override
  public String fingerprint(Map<String, String> settings, long last) {
    return copy(settings).fingerprint(last).toString();
  }

  @Override
  public String tail(Map<String, String> settings, long last) {
    return copy(settings).tail(last).toString();
  }

  @Override
  public String checksum(Map<String, String> settings, long last) {
    return copy(settings).checksum(last).toString();
  }

  private static FileConfig copy(Map<String, String> settings) {
    return new FileConfig(SETTINGS.parse(RsmReplicas.resolve(settings, 0)));
  }

  @Override
  boolean isSingleReplica(AbstractConfig config) {
    return !RsmReplicas.isSet(config);
  }
}
