package io.picsou.connect.source;

import io.picsou.rsm.LogReaderFactory;
import io.picsou.rsm.resilientdb.ResilientDbLog;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Reads one ResilientDB replica. Offsets contain the hash of the last batch, so that a cluster that
 * has restarted from scratch is detected.
 */
public final class ResilientDbSourceTask extends FactorySourceTask {
  /** Called by the worker. */
  public ResilientDbSourceTask() {
    super(ResilientDbSourceConnector.SETTINGS, ResilientDbSourceConnector.OFFSETS);
  }

  @Override
  LogReaderFactory factory(AbstractConfig config) {
    return new ResilientDbLog();
  }
}
