package io.picsou.connect.sink;

import io.picsou.connect.sink.internal.partition.PerPartitionSinkTask;
import org.apache.kafka.connect.sink.SinkTask;

/** Applies one partition, which is a replica's copy of the log, and stands by with the others. */
public final class EtcdSinkTasks extends PerPartitionSinkTask {
  @Override
  protected SinkTask newTask(int partition) {
    return new EtcdSinkTask(partition);
  }
}
