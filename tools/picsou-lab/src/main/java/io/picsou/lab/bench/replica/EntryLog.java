package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The storage to which an {@link EntrySink} appends a receiver's entries. */
interface EntryLog extends AutoCloseable {
  void append(Frame run);

  /**
   * Makes the appended entries durable, or checks how far another receiver has done so.
   *
   * @param last the last sequence that was appended
   * @return the sequence up to which entries are durable
   */
  long force(long last);

  @Override
  void close();

  static EntryLog open(SinkPlan plan) {
    if (plan.etcd() != null) {
      return EtcdEntryLog.open(plan.etcd());
    }
    if (plan.file() == null) {
      return new Memory();
    }
    Path path = Path.of(plan.file());
    return plan.gaps() ? Gapped.open(path) : new Log(path, Log.SEGMENT_BYTES);
  }

  /** Discards the entries. */
  final class Memory implements EntryLog {
    @Override
    public void append(Frame run) {}

    @Override
    public long force(long last) {
      return last;
    }

    @Override
    public void close() {}
  }

  /** Appends to a log, and deletes its old segments, because a warm-up writes tens of gigabytes. */
  final class Log implements EntryLog {
    private static final long SEGMENT_BYTES = 64 << 20;

    private final Path path;
    private final long segmentBytes;
    private final FileLogAppender appender;
    private long untrimmedBytes;

    Log(Path path, long segmentBytes) {
      this.path = path;
      this.segmentBytes = segmentBytes;
      this.appender = FileLogAppender.open(path, segmentBytes);
    }

    @Override
    public void append(Frame run) {
      appender.append(run);
      untrimmedBytes += run.sizeBytes();
      if (untrimmedBytes >= segmentBytes) {
        untrimmedBytes = 0;
        try {
          LogFiles.trim(path, run.first(), 0);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }

    @Override
    public long force(long last) {
      appender.force();
      return last;
    }

    @Override
    public void close() {
      appender.close();
    }
  }

  /**
   * Writes the records of a log file, but allows the gaps that a log file rejects. It keeps one
   * segment.
   */
  record Gapped(FileChannel channel) implements EntryLog {
    static Gapped open(Path path) {
      try {
        return new Gapped(
            FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void append(Frame run) {
      try {
        if (channel.position() >= Log.SEGMENT_BYTES) {
          channel.truncate(0);
        }
        ByteBuffer bytes = run.bytes();
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public long force(long last) {
      try {
        channel.force(false);
        return last;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
