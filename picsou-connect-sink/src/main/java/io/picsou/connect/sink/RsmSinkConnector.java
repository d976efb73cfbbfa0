package io.picsou.connect.sink;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.OwnClass;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.RsmSettings;
import io.picsou.rsm.EntryApplierFactory;

/**
 * Applies a log to any replicated state machine, with an applier class that the user provides. See
 * docs/own-state-machine.md.
 */
public final class RsmSinkConnector extends AbstractSinkConnector {
  static final OwnClass<EntryApplierFactory> APPLIER =
      new OwnClass<>(OwnClass.APPLIER, EntryApplierFactory.class, "applies the entries");

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(RecordSettings.sink(), RsmSettings.sink(), APPLIER.group());

  /** Called by the worker. */
  public RsmSinkConnector() {
    super(SETTINGS, RsmSinkTask.class, null);
  }
}
