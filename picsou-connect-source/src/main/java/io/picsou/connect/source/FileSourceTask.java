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

/** Reads a log file. Offsets carry the place in the file, so that no restart has to search it. */
public final class FileSourceTask extends LogSourceTask {
  /** How many bytes of the file were not read yet. */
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
    Number place = (Number) offset.getOrDefault(FileSourceConnector.POSITION, 0L);
    path = new FileConfig(config).path();
    file =
        FileLogReader.open(path, OffsetFormat.sequence(offset), place.longValue(), IfMissing.WAIT);
    return file;
  }

  @Override
  List<Supplier<? extends Record>> figures() {
    return List.of(() -> new Unread(Math.max(0, path.toFile().length() - file.offset())));
  }

  @Override
  void onRead(Frame run) {
    position = file.offset() - run.sizeBytes();
  }

  @Override
  Map<String, Object> offset(long last, long bytes) {
    position += bytes;
    return Map.of(OffsetFormat.SEQUENCE, last, FileSourceConnector.POSITION, position);
  }
}
