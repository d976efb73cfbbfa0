package io.picsou.connect.source;

import io.picsou.rsm.LogReaderFactory;
import io.picsou.rsm.algorand.AlgorandLog;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Reads one Algorand node. Offsets contain the genesis hash and the last block's hash, so that a
 * different chain at the same address is detected.
 */
public final class AlgorandSourceTask extends FactorySourceTask {
  /** Called by the worker. */
  public AlgorandSourceTask() {
    super(AlgorandSourceConnector.SETTINGS, AlgorandSourceConnector.OFFSETS);
  }

  @Override
  LogReaderFactory factory(AbstractConfig config) {
    return new AlgorandLog();
  }
}
