package io.picsou.connect.source;

import io.picsou.connect.source.internal.records.OffsetFormat;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.file.FileConfig;
import io.picsou.rsm.file.FileLogReader;
import io.picsou.rsm.file.FileLogReader.IfMissing;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Reads a log file. Offsets contain the byte position, so that a restart does not scan the file.
 */
public final class FileSourceTask extends LogSourceTask {
  /** The metric for the number of bytes in the file that have not been read yet. */
  private record Unread(long lagBytes) {}

  private FileLogReader file;
  private Path path;
  private long position;

  /** Called by the worker. */
  public FileSourceTask() {
    super(FileSourceConnector.SETTINGS, FileSourceConnector.OFFSETS);
  }

  @Override
  CommittedLogReader open(AbstractConfig config, Map<String, Object> offset) {
    Number storedPosition = (Number) offset.getOrDefault(FileSourceConnector.POSITION, 0L);
    path = new FileConfig(config).path();
    file =
        FileLogReader.open(
            path, OffsetFormat.sequence(offset), storedPosition.longValue(), IfMissing.WAIT);
    return file;
  }

  @Override
  List<Supplier<? extends Record>> metrics() {
    return List.of(() -> new Unread(Math.max(0, path.toFile().length() - file.offset())));
  }

  @Override
  void onRead(Frame frame) {
    position = file.offset() - frame.sizeBytes();
  }

  @Override
  Map<String, Object> offset(long last, long bytes) {
    position += bytes;
    return Map.of(OffsetFormat.SEQUENCE, last, FileSourceConnector.POSITION, position);
  }
}
