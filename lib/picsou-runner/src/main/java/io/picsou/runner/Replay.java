package io.picsou.runner;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Reads records that a topic no longer holds. It starts a second task of the topic's source at the
 * closest earlier position in the {@link ReplayIndex}. That task yields the same records at the
 * same offsets, provided that the topic has only one source and its log was not truncated. Not
 * thread-safe.
 */
final class Replay implements AutoCloseable {
  private final Topic topic;
  private final SourceTask task;

  /** The position at which the last batch began. The next batch begins at {@link #next}. */
  private ReplayIndex.Position last;

  private ReplayIndex.Position next;

  private Replay(Topic topic, SourceTask task, ReplayIndex.Position from) {
    this.topic = topic;
    this.task = task;
    this.last = from;
    this.next = from;
  }

  /** Starts another task of the given class, positioned at or before a topic offset. */
  static Replay start(
      Topic topic,
      long offset,
      Class<? extends SourceTask> type,
      Map<String, String> taskSettings) {
    ReplayIndex.Position from = topic.replayIndex().before(offset);
    try {
      SourceTask task = type.getDeclaredConstructor().newInstance();
      task.initialize(new ReplayContext(from, taskSettings));
      task.start(taskSettings);
      return new Replay(topic, task, from);
    } catch (ReflectiveOperationException e) {
      throw new ConnectException("topic " + topic.name() + " cannot be read again", e);
    }
  }

  /** Returns whether this replay has not passed an offset yet. */
  boolean reaches(long offset) {
    return offset >= next.next();
  }

  /**
   * Returns the next records from {@code offset} up to but excluding {@code end}, or none if the
   * source has none at the moment.
   *
   * @param offset an offset that this replay {@link #reaches}
   * @param end an offset above {@code offset}
   */
  List<SinkRecord> read(long offset, long end) throws InterruptedException {
    List<SourceRecord> polled = poll();
    while (polled != null && !polled.isEmpty()) {
      Batch batch = Batch.of(topic, next.next(), polled, 0);
      last = next;
      next = batch.endPosition();
      topic.replayIndex().passed(next);
      if (next.next() > offset) {
        int to = (int) (Math.min(batch.end(), end) - batch.first());
        return batch.records().subList((int) (offset - batch.first()), to);
      }
      polled = poll();
    }
    return List.of();
  }

  private List<SourceRecord> poll() throws InterruptedException {
    try {
      return task.poll();
    } catch (RetriableException e) {
      return null; // the sink will read again
    }
  }

  @Override
  public void close() {
    topic.replayIndex().ended(last); // the next replay may need part of that batch
    task.stop();
  }

  private record ReplayContext(ReplayIndex.Position position, Map<String, String> configs)
      implements SourceTaskContext, OffsetStorageReader {
    @Override
    public OffsetStorageReader offsetStorageReader() {
      return this;
    }

    @Override
    @SuppressWarnings("unchecked") // the source task itself created this offset
    public <T> Map<String, Object> offset(Map<String, T> partition) {
      return partition.equals(position.partition())
          ? (Map<String, Object>) position.offset()
          : null;
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        Collection<Map<String, T>> partitions) {
      Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
      partitions.forEach(each -> offsets.put(each, offset(each)));
      return offsets;
    }
  }
}
