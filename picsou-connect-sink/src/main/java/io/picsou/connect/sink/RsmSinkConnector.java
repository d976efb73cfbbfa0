package io.picsou.connect.sink;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.OwnClass;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.connect.RsmSettings;
import io.picsou.rsm.EntryApplierFactory;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Applies a log to any replicated state machine, with an applier class that the user provides. See
 * docs/own-state-machine.md.
 */
public final class RsmSinkConnector extends AbstractSinkConnector {
  static final OwnClass<EntryApplierFactory> APPLIER =
      new OwnClass<>(OwnClass.APPLIER, EntryApplierFactory.class, "applies the entries");

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.sink(), RsmSettings.sink(), RsmReplicas.sink(), APPLIER.group());

  /** Called by the worker. */
  public RsmSinkConnector() {
    super(SETTINGS, RsmSinkTask.class, RsmSinkTasks.class);
  }

  @Override
  boolean isSingleReplica(AbstractConfig config) {
    return !RsmReplicas.isSet(config);
  }
}
