package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.TaskErrors;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Reads a log through a {@link LogReaderFactory}. Offsets contain the sequence number and the
 * reader's own metadata, from {@link CommittedLogReader#marks}.
 */
abstract class FactorySourceTask extends LogSourceTask {
  private final Function<AbstractConfig, LogReaderFactory> factories;
  private RetryingReader reader;
  private long next;

  FactorySourceTask(
      ConnectorSettings settings,
      OffsetFormat offsets,
      Function<AbstractConfig, LogReaderFactory> factories) {
    super(settings, offsets);
    this.factories = factories;
  }

  /** Returns the settings to pass to the factory. */
  Map<String, String> settings(AbstractConfig config) {
    return config.originalsStrings();
  }

  @Override
  final CommittedLogReader open(AbstractConfig config, Map<String, Object> offset) {
    LogPosition after = position(offset);
    next = after.sequence() + 1;
    reader = new RetryingReader(() -> openReader(config, after));
    return reader;
  }

  private CommittedLogReader openReader(AbstractConfig config, LogPosition after) {
    try {
      LogReaderFactory factory = factories.apply(config);
      CommittedLogReader opened = factory.open(settings(config), after);
      if (opened == null) {
        throw new ConnectException(factory.getClass().getName() + " opened no log");
      }
      return opened;
    } catch (IOException e) {
      throw new ConnectException("The log cannot be opened: " + e, e);
    } catch (InterruptedException e) {
      throw TaskErrors.interrupted(e);
    }
  }

  private static LogPosition position(Map<String, Object> offset) {
    Map<String, String> metadata = new HashMap<>();
    offset.forEach((name, value) -> {
      if (!name.equals(OffsetFormat.SEQUENCE)) {
        metadata.put(name, (String) value);
      }
    });
    return new LogPosition(OffsetFormat.sequence(offset), metadata);
  }

  /**
   * Fails the task if the reader repeats entries, or leaves a gap that no snapshot follows. Such a
   * bug in the reader must not reach the topic.
   */
  @Override
  final void onRead(Frame frame) {
    if (frame.first() != next && (frame.first() < next || !frame.isStart())) {
      throw RsmException.fatal(
          ("%s gave entry %s where entry %s belongs. Return an empty entry for each index that has no"
                  + " command, and start a snapshot after a purge")
              .formatted(reader.name(), frame.first(), next));
    }
    next = frame.last() + 1;
  }

  @Override
  final Map<String, Object> offset(long last, long bytes) {
    Map<String, Object> offset = new HashMap<>(reader.marks(last));
    offset.put(OffsetFormat.SEQUENCE, last);
    return offset;
  }
}
