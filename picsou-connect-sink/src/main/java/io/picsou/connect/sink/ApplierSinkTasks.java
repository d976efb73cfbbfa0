package io.picsou.connect.sink;

import io.picsou.common.connect.RsmReplicas;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.connect.sink.SinkTask;

/** Runs the replicas of a connector with {@code rsm.replicas}, each with a target of its own. */
abstract class ApplierSinkTasks extends PerPartitionSinkTask {
  /** Creates a task, given the number of replicas. */
  private final IntFunction<ApplierSinkTask> tasks;

  ApplierSinkTasks(IntFunction<ApplierSinkTask> tasks) {
    this.tasks = tasks;
  }

  @Override
  protected final int replicas() {
    return Integer.parseInt(settings().get(RsmReplicas.SETTING).strip());
  }

  @Override
  protected final SinkTask newTask(int partition) {
    return tasks.apply(replicas());
  }

  @Override
  protected final Map<String, String> settings(Map<String, String> shared, int partition) {
    return RsmReplicas.resolve(shared, partition);
  }
}
