package io.picsou.connect.source;

import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;

/** Reads a log with the user's reader class. */
public final class RsmSourceTask extends FactorySourceTask {
  /** Called by the worker. */
  public RsmSourceTask() {
    super(
        RsmSourceConnector.SETTINGS,
        RsmSourceConnector.OFFSETS,
        RsmSourceConnector.READER::newInstance);
  }

  @Override
  Map<String, String> settings(AbstractConfig config) {
    return RsmSourceConnector.READER.settings(config);
  }

  @Override
  String outageRemedy() {
    return "Check the reader's settings, and that every worker can reach the log.";
  }

  @Override
  boolean readsMayBlock() {
    return true;
  }
}
