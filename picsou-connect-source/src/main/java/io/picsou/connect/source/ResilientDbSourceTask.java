package io.picsou.connect.source;

import io.picsou.connect.source.resilientdb.ResilientDbLog;

/**
 * Reads one ResilientDB replica. Offsets contain the hash of the last batch, so that a cluster that
 * has restarted from scratch is detected.
 */
public final class ResilientDbSourceTask extends FactorySourceTask {
  /** Called by the worker. */
  public ResilientDbSourceTask() {
    super(
        ResilientDbSourceConnector.SETTINGS,
        ResilientDbSourceConnector.OFFSETS,
        config -> new ResilientDbLog());
  }
}
