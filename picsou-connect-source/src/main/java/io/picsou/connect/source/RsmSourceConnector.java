package io.picsou.connect.source;

import io.picsou.connect.config.ConnectorSettings;
import io.picsou.connect.config.OwnClass;
import io.picsou.connect.config.RecordSettings;
import io.picsou.connect.config.RsmSettings;
import io.picsou.connect.config.internal.RsmReplicas;
import io.picsou.connect.source.internal.records.OffsetFormat;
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
