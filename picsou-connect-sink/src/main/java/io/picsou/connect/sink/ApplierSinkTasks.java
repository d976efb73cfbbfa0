package io.picsou.connect.sink;

import io.picsou.connect.config.internal.RsmReplicas;
import io.picsou.connect.sink.internal.partition.PerPartitionSinkTask;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.connect.sink.SinkTask;

/** Runs the replicas of a connector with {@code rsm.replicas}, each with a target of its own. */
abstract class ApplierSinkTasks extends PerPartitionSinkTask {
  private final Supplier<ApplierSinkTask> tasks;

  ApplierSinkTasks(Supplier<ApplierSinkTask> tasks) {
    this.tasks = tasks;
  }

  @Override
  protected final int replicas() {
    return Integer.parseInt(setting(RsmReplicas.SETTING).strip());
  }

  @Override
  protected final SinkTask newTask(int partition) {
    ApplierSinkTask task = tasks.get();
    task.setReplicas(replicas());
    return task;
  }

  @Override
  protected final Map<String, String> settings(Map<String, String> shared, int partition) {
    return RsmReplicas.resolve(shared, partition);
  }
}
