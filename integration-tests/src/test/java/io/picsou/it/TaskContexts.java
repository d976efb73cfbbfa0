package io.picsou.it;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Minimal task contexts, for tests that call tasks directly instead of through a worker. */
public final class TaskContexts {
  private TaskContexts() {}

  /** A source context with the same stored offset for every partition, or null for none. */
  public record Source(Map<String, Object> stored)
      implements SourceTaskContext, OffsetStorageReader {
    Source() {
      this(null);
    }

    @Override
    public Map<String, String> configs() {
      return Map.of();
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
      return this;
    }

    @Override
    public <T> Map<String, Object> offset(Map<String, T> partition) {
      return stored;
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        Collection<Map<String, T>> partitions) {
      Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
      partitions.forEach(each -> found.put(each, offset(each)));
      return found;
    }
  }

  /** A sink context with one partition. The test passes each record once, so no seek is needed. */
  public record Sink(TopicPartition partition) implements SinkTaskContext {
    @Override
    public Map<String, String> configs() {
      return Map.of();
    }

    @Override
    public void offset(Map<TopicPartition, Long> offsets) {
      throw new UnsupportedOperationException("no seeking");
    }

    @Override
    public void offset(TopicPartition topicPartition, long offset) {
      throw new UnsupportedOperationException("no seeking");
    }

    @Override
    public void timeout(long timeoutMs) {
      // The test decides when to call the task.
    }

    @Override
    public Set<TopicPartition> assignment() {
      return Set.of(partition);
    }

    @Override
    public void pause(TopicPartition... partitions) {
      // The test has no further records to hold back or deliver.
    }

    @Override
    public void resume(TopicPartition... partitions) {
      // The test has no further records to hold back or deliver.
    }

    @Override
    public void requestCommit() {
      // The test decides when to commit.
    }
  }
}
