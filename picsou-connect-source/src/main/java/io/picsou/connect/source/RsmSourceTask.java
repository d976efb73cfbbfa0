package io.picsou.connect.source;

import io.picsou.rsm.LogReaderFactory;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;

/** Reads a log with the user's reader class. */
public final class RsmSourceTask extends FactorySourceTask {
  /** Called by the worker. */
  public RsmSourceTask() {
    super(RsmSourceConnector.SETTINGS, RsmSourceConnector.OFFSETS);
  }

  @Override
  LogReaderFactory factory(AbstractConfig config) {
    return RsmSourceConnector.READER.newInstance(config);
  }

  @Override
  Map<String, String> settings(AbstractConfig config) {
    return RsmSourceConnector.READER.settings(config);
  }
}
