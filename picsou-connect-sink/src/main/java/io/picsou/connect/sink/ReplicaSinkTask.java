package io.picsou.connect.sink;

import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.config.TaskErrors;
import io.picsou.connect.sink.internal.metrics.SinkTaskMetrics;
import io.picsou.connect.sink.internal.topic.DroppedRecordDetector;
import io.picsou.connect.sink.internal.topic.PartitionEnd;
import io.picsou.connect.sink.internal.topic.RecordDecoder;
import io.picsou.connect.sink.internal.topic.RecordFilter;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.connect.sink.internal.topic.UncertainGapException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/** Reads one replica's copy of a log from its partition. Subclasses pass the entries on. */
abstract class ReplicaSinkTask extends SinkTask {
  final LongSupplier nanoTime;
  final SinkTaskMetrics taskMetrics;
  RecordDecoder decoder;
  DroppedRecordDetector dropped;
  TopicLog log;
  PartitionEnd end = new PartitionEnd();

  private RecordFilter filter;
  private boolean paused;

  ReplicaSinkTask(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.taskMetrics = new SinkTaskMetrics(nanoTime);
  }

  /** Sets an empty {@link #log}, and forgets everything else about the partition. */
  abstract void reset();

  /** Handles the records of a batch that belong to the log. There may be none. */
  abstract void process(Collection<SinkRecord> records) throws InterruptedException;

  /** Closes the link or the target if it is open. Any thread may call this method. */
  abstract void closeDestination();

  /** Returns additional metrics of this kind of sink. Any thread may call the suppliers. */
  List<Supplier<? extends Record>> metrics() {
    return List.of();
  }

  /**
   * Prepares the reading of records. A subclass calls it when it starts.
   *
   * @param rsm the state machine ID that the records must have, or empty if any is accepted
   */
  final void startReading(Map<String, String> props, String rsm) {
    decoder = new RecordDecoder(rsm);
    dropped = new DroppedRecordDetector(context, props, nanoTime);
    context = dropped.context();
    filter = new RecordFilter(context, props);
    reset();
    taskMetrics.start(context, props, metrics());
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  /**
   * Resumes the partition, because the worker keeps a pause across a rebalance. It also requests a
   * commit, because {@link #preCommit} reveals the position even on an idle topic.
   */
  @Override
  public final void open(Collection<TopicPartition> partitions) {
    log.assign(partitions);
    partitions.forEach(taskMetrics::open);
    setPaused(false);
    context.requestCommit();
  }

  @Override
  public final void put(Collection<SinkRecord> batch) {
    dropped.onPut(batch);
    batch.forEach(record -> end.onRecord(record.originalKafkaOffset()));
    try {
      process(filter.apply(batch));
    } catch (UncertainGapException e) {
      seek(log.nextOffset());
    } catch (InterruptedException e) {
      throw TaskErrors.interrupted(e);
    }
  }

  /** Seeks to an offset, but not into the records of an earlier link. */
  final void seek(long offset) {
    end.onSeek();
    context.offset(log.partition(), filter.onSeek(offset));
  }

  final boolean isPaused() {
    return paused;
  }

  final void setPaused(boolean pause) {
    if (pause && !paused) {
      context.pause(log.partition());
    } else if (!pause && paused) {
      context.resume(log.partition());
    }
    paused = pause;
  }

  /** The partition is revoked. If it is assigned again, reading starts at the committed offset. */
  @Override
  public final void close(Collection<TopicPartition> partitions) {
    taskMetrics.close();
    closeDestination();
    dropped.reset();
    end = new PartitionEnd();
    reset();
  }

  /** Any thread may call this method. */
  @Override
  public void stop() {
    taskMetrics.close();
    closeDestination();
  }
}
