package io.picsou.connect.sink;

import org.apache.kafka.connect.sink.SinkTask;

/**
 * Runs an {@link EtcdSinkTask} for each assigned partition. All partitions hold the same log, so
 * one task applies it and the others stand by.
 */
public final class EtcdSinkTasks extends PerPartitionSinkTask {
  @Override
  protected SinkTask newTask(int partition) {
    return new EtcdSinkTask(partition);
  }
}
