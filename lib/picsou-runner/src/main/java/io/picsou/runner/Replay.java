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
 * Reads again what a topic does not hold any more: by a second task of the source that filled it,
 * from the last known {@link ReplayIndex place} before it. That finds the same records at the same
 * offsets as long as the topic has that one source, whose log has not been cut. Not thread-safe.
 */
final class Replay implements AutoCloseable {
  private final Topic topic;
  private final SourceTask task;

  /** Where the last batch began, and where the next one does. */
  private ReplayIndex.Position last;

  private ReplayIndex.Position next;

  private Replay(Topic topic, SourceTask task, ReplayIndex.Position from) {
    this.topic = topic;
    this.task = task;
    this.last = from;
    this.next = from;
  }

  /** Starts another task of the given kind, to read an offset. */
  static Replay start(
      Topic topic,
      long offset,
      Class<? extends SourceTask> type,
      Map<String, String> taskSettings) {
    ReplayIndex.Position from = topic.places().before(offset);
    try {
      SourceTask task = type.getDeclaredConstructor().newInstance();
      task.initialize(new From(from, taskSettings));
      task.start(taskSettings);
      return new Replay(topic, task, from);
    } catch (ReflectiveOperationException e) {
      throw new ConnectException("topic " + topic.name() + " cannot be read again", e);
    }
  }

  /** Whether an offset is still to come. */
  boolean reaches(long offset) {
    return offset >= next.next();
  }

  /**
   * Records from an offset on, up to another; empty if the source has none for the moment.
   *
   * @param offset one that it {@link #reaches}
   * @param end above {@code offset}
   */
  List<SinkRecord> read(long offset, long end) throws InterruptedException {
    List<SourceRecord> polled = poll();
    while (polled != null && !polled.isEmpty()) {
      Batch batch = Batch.of(topic, next.next(), polled, 0);
      last = next;
      next = batch.behind();
      topic.places().passed(next);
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
      return null; // the sink asks again
    }
  }

  @Override
  public void close() {
    topic.places().ended(last); // who goes on may need a part of that batch
    task.stop();
  }

  private record From(ReplayIndex.Position place, Map<String, String> configs)
      implements SourceTaskContext, OffsetStorageReader {
    @Override
    public OffsetStorageReader offsetStorageReader() {
      return this;
    }

    @Override
    @SuppressWarnings("unchecked") // as the source itself has made it
    public <T> Map<String, Object> offset(Map<String, T> partition) {
      return partition.equals(place.partition()) ? (Map<String, Object>) place.offset() : null;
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
