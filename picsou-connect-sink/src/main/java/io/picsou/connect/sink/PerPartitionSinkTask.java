package io.picsou.connect.sink;

import io.picsou.common.connect.PluginVersion;
import io.picsou.common.connect.TaskHost;
import io.picsou.connect.sink.topic.InvalidRecordException;
import io.picsou.transport.StallMetrics;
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
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a separate task for each partition that the worker assigns. Partition i of the topic is
 * replica i's copy of the log. Partitions are assigned and revoked individually.
 *
 * <p>A surplus partition, or one with an invalid record, is paused. If it failed the task, it would
 * move to each other task in turn, and stop all replicas.
 */
abstract class PerPartitionSinkTask extends SinkTask {
  /**
   * The poll timeout of a task without partitions. They are assigned during a poll, which by
   * default lasts until a record arrives or the next commit is due. The task of an idle partition
   * would thus not be called for up to a minute.
   */
  static final long UNASSIGNED_POLL_MILLIS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(PerPartitionSinkTask.class);

  private final Map<TopicPartition, SinkTask> tasks = new ConcurrentHashMap<>();

  private final Map<TopicPartition, StoppedPartition> stopped = new ConcurrentHashMap<>();

  /** Records of a failed batch that their tasks have accepted. The worker redelivers them. */
  private final Set<SinkRecord> alreadyPut = Collections.newSetFromMap(new IdentityHashMap<>());

  private final SharedCommit commit = new SharedCommit();
  private Map<String, String> settings;
  private SharedTimeout timeout;
  private PollBuffer buffer;

  /** Creates the task for one partition, without starting it. */
  protected abstract SinkTask newTask(int partition);

  /** Returns the settings for one partition's task. */
  protected Map<String, String> settings(Map<String, String> shared, int partition) {
    return shared;
  }

  /** The clock that limits how long polls are held. Tests override it. */
  long nanoTime() {
    return System.nanoTime();
  }

  /** Returns the number of replicas. Further partitions are not read. */
  protected int replicas() {
    return Integer.MAX_VALUE;
  }

  /** Returns the settings of the connector. */
  protected final Map<String, String> settings() {
    return settings;
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  @Override
  public final void start(Map<String, String> props) {
    settings = Map.copyOf(props);
    timeout = new SharedTimeout(context);
    buffer = new PollBuffer(settings);
    limitPollIfUnassigned();
  }

  private void limitPollIfUnassigned() {
    if (tasks.isEmpty()) {
      context.timeout(UNASSIGNED_POLL_MILLIS);
    }
  }

  /**
   * Starts a task for each new partition. It also resumes the partition, because the worker keeps a
   * pause across a rebalance, and the new task would not know about it.
   */
  @Override
  public final void open(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      if (partition.partition() >= replicas()) {
        LOG.warn(
            "{} is not read, because the connector has only {} replicas", partition, replicas());
        context.pause(partition);
        continue;
      }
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
   * Calls every task with its records, or with none so that it can do periodic work.
   *
   * <p>A failure is thrown only after all tasks were called, and a fatal one takes precedence.
   * After a retriable one the worker redelivers the whole batch. Tasks that accepted their records
   * do not get them again, because they may have moved the consumer in the meantime.
   */
  @Override
  public final void put(Collection<SinkRecord> records) {
    if (buffer.hold(records, nanoTime())) {
      context.timeout(1);
      return;
    }
    Map<TopicPartition, List<SinkRecord>> batches = new HashMap<>();
    for (SinkRecord record : buffer.followedBy(records)) {
      // The first identity hash of an object is expensive.
      if (!alreadyPut.isEmpty() && alreadyPut.contains(record)) {
        continue;
      }
      batches.computeIfAbsent(PollBuffer.origin(record), each -> new ArrayList<>()).add(record);
    }
    batches.forEach((origin, batch) -> commit.startsAt(origin, batch.get(0).originalKafkaOffset()));
    List<SinkRecord> done = new ArrayList<>();
    RuntimeException failure = null;
    for (Map.Entry<TopicPartition, SinkTask> each : tasks.entrySet()) {
      try {
        List<SinkRecord> batch = batches.getOrDefault(each.getKey(), List.of());
        each.getValue().put(batch);
        done.addAll(batch);
      } catch (InvalidRecordException e) {
        if (hasOtherReplicas()) {
          stopReading(each.getKey(), e);
        } else {
          failure = e;
        }
      } catch (RuntimeException e) {
        if (failure == null || failure instanceof RetriableException) {
          failure = e;
        }
      }
    }
    stopped.values().forEach(each -> each.publish(nanoTime()));
    timeout.apply();
    limitPollIfUnassigned();
    if (commit.isDeferred()) {
      context.requestCommit();
    }
    if (failure != null) {
      alreadyPut.addAll(done);
      throw failure;
    }
    alreadyPut.clear();
    buffer.clear();
  }

  /** Returns whether any replica but one may still run, in this task or in another. */
  private boolean hasOtherReplicas() {
    boolean isOnlyTask =
        TaskHost.isEmbedded(settings)
            || settings.getOrDefault("tasks.max", "1").strip().equals("1");
    return tasks.size() > 1 || (!isOnlyTask && stopped.size() + 1 < replicas());
  }

  /**
   * Stops one partition's task as a failure would, so that its next owner reads the record again.
   */
  private void stopReading(TopicPartition partition, InvalidRecordException failure) {
    String reason =
        "The replica of "
            + partition
            + " has stopped until its task restarts: "
            + failure.getMessage();
    LOG.error("{}", reason);
    closeTask(partition);
    context.pause(partition);
    // A position before the offset to commit would defer the commits of all partitions.
    commit.offset(partition).ifPresent(offset -> context.offset(partition, offset));
    StallMetrics stall =
        new StallMetrics(settings, partition.partition(), SinkTaskContext.class, context);
    stopped.put(partition, new StoppedPartition(stall, reason, nanoTime()));
  }

  @Override
  public final Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    Map<TopicPartition, OffsetAndMetadata> positions = buffer.positionsBefore(currentOffsets);
    Map<TopicPartition, OffsetAndMetadata> safe = new HashMap<>();
    tasks.forEach((partition, task) -> {
      OffsetAndMetadata current = positions.get(partition);
      if (current != null) {
        commit.startsAt(partition, current.offset());
      }
      safe.putAll(task.preCommit(current == null ? Map.of() : Map.of(partition, current)));
    });
    timeout.apply();
    return commit.complete(safe, positions);
  }

  @Override
  public final void close(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      commit.forget(partition);
      buffer.forget(partition);
      closeTask(partition);
      StoppedPartition stall = stopped.remove(partition);
      if (stall != null) {
        stall.close();
      }
    }
  }

  private void closeTask(TopicPartition partition) {
    SinkTask task = tasks.remove(partition);
    if (task != null) {
      task.close(List.of(partition));
      task.stop();
    }
  }

  /** Any thread may call this method. */
  @Override
  public final void stop() {
    tasks.values().forEach(SinkTask::stop);
    stopped.values().forEach(StoppedPartition::close);
  }
}
