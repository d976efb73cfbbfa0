package io.picsou.connect.source;

import io.picsou.connect.source.algorand.AlgorandLog;

/**
 * Reads one Algorand node. Offsets contain the genesis hash and the last block's hash, so that a
 * different chain at the same address is detected.
 */
public final class AlgorandSourceTask extends FactorySourceTask {
  /** Called by the worker. */
  public AlgorandSourceTask() {
    super(
        AlgorandSourceConnector.SETTINGS,
        AlgorandSourceConnector.OFFSETS,
        config -> new AlgorandLog());
  }
}
