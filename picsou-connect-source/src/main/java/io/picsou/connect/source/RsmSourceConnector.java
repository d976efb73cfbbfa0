package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.OwnClass;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.connect.RsmSettings;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.rsm.LogReaderFactory;

/**
 * Reads the committed log of any replicated state machine, with a reader class that the user
 * provides. See docs/own-state-machine.md.
 */
public final class RsmSourceConnector extends AbstractSourceConnector {
  static final OwnClass<LogReaderFactory> READER =
      new OwnClass<>(OwnClass.READER, LogReaderFactory.class, "reads the log");

  /** A reader may store metadata under any name, but the values must be strings. */
  static final OffsetFormat OFFSETS = OffsetFormat.withAnyFields(value -> value instanceof String);

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.source(), RsmSettings.source(), RsmReplicas.source(), READER.group());

  /** Called by the worker. */
  public RsmSourceConnector() {
    super(SETTINGS, RsmSourceTask.class, OFFSETS);
  }
}
