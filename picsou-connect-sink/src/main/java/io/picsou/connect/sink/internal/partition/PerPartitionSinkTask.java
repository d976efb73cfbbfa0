package io.picsou.connect.sink.internal.partition;

import io.picsou.connect.config.PluginVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/**
 * Runs a task of its own for each partition that the worker assigns: partition i of a log's topic
 * is replica i's copy of the log. Partitions come and go one by one.
 */
public abstract class PerPartitionSinkTask extends SinkTask {
  private final Map<TopicPartition, SinkTask> tasks = new ConcurrentHashMap<>();

  /** Records that their tasks have taken, but that the worker gives again. */
  private final Set<SinkRecord> taken = Collections.newSetFromMap(new IdentityHashMap<>());

  private final SharedCommit commit = new SharedCommit();
  private Map<String, String> settings;
  private SharedTimeout timeout;

  /** Makes the task of one partition; it is not started yet. */
  protected abstract SinkTask newTask(int partition);

  /** The settings of one partition's task. */
  protected Map<String, String> settings(Map<String, String> shared, int partition) {
    return shared;
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  @Override
  public final void start(Map<String, String> props) {
    settings = Map.copyOf(props);
    timeout = new SharedTimeout(context);
  }

  /**
   * Starts a task for each new partition. The worker remembers a pause over a rebalance, and a new
   * task does not, so the partition is resumed.
   */
  @Override
  public final void open(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      SinkTask task = newTask(partition.partition());
      task.initialize(timeout.context());
      task.start(settings(settings, partition.partition()));
      tasks.put(partition, task);
      context.resume(partition);
      task.open(List.of(partition));
    }
    timeout.apply();
  }

  /**
   * Gives each task its records, and those without any a chance to do what is due. All have their
   * turn before a failure is told. The worker then gives the whole batch again, and those that have
   * taken their part do not get it twice: they may have asked for records from elsewhere.
   */
  @Override
  public final void put(Collection<SinkRecord> records) {
    Map<TopicPartition, List<SinkRecord>> batches = new HashMap<>();
    for (SinkRecord record : records) {
      if (taken.contains(record)) {
        continue;
      }
      TopicPartition origin =
          new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
      batches.computeIfAbsent(origin, each -> new ArrayList<>()).add(record);
    }
    batches.forEach((origin, batch) -> commit.startsAt(origin, batch.get(0).originalKafkaOffset()));
    List<SinkRecord> done = new ArrayList<>();
    RuntimeException failure = null;
    for (Map.Entry<TopicPartition, SinkTask> each : tasks.entrySet()) {
      try {
        List<SinkRecord> batch = batches.getOrDefault(each.getKey(), List.of());
        each.getValue().put(batch);
        done.addAll(batch);
      } catch (RuntimeException e) {
        failure = failure == null || failure instanceof RetriableException ? e : failure;
      }
    }
    timeout.apply();
    if (commit.isPutOff()) {
      context.requestCommit();
    }
    if (failure != null) {
      taken.addAll(done);
      throw failure;
    }
    taken.clear();
  }

  @Override
  public final Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    Map<TopicPartition, OffsetAndMetadata> safe = new HashMap<>();
    tasks.forEach(
        (partition, task) -> {
          OffsetAndMetadata current = currentOffsets.get(partition);
          if (current != null) {
            commit.startsAt(partition, current.offset());
          }
          safe.putAll(task.preCommit(current == null ? Map.of() : Map.of(partition, current)));
        });
    timeout.apply();
    return commit.complete(safe, currentOffsets);
  }

  @Override
  public final void close(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      commit.forget(partition);
      SinkTask task = tasks.remove(partition);
      if (task != null) {
        task.close(List.of(partition));
        task.stop();
      }
    }
  }

  /** May be called by any thread. */
  @Override
  public final void stop() {
    tasks.values().forEach(SinkTask::stop);
  }
}
