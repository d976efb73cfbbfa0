package io.picsou.connect.sink;

import java.io.IOException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;

/** Applies entries with the user's applier class. */
public final class RsmSinkTask extends ApplierSinkTask {
  /** Called by the worker. */
  public RsmSinkTask() {
    this(0);
  }

  RsmSinkTask(int replicas) {
    super(RsmSinkConnector.SETTINGS, replicas, System::nanoTime);
  }

  @Override
  SinkTarget newTarget(AbstractConfig config) {
    return rsm -> {
      try {
        return RsmSinkConnector.APPLIER
            .newInstance(config)
            .open(RsmSinkConnector.APPLIER.settings(config), rsm);
      } catch (IOException e) {
        throw new ConnectException("The state machine cannot be opened: " + e, e);
      }
    };
  }
}
