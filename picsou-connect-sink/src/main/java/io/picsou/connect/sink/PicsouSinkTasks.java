package io.picsou.connect.sink;

import io.picsou.common.connect.ReplicaTasks;
import java.util.Map;
import org.apache.kafka.connect.sink.SinkTask;

/** Runs one sender for each assigned partition. Partition i is sender i's copy of the log. */
public final class PicsouSinkTasks extends PerPartitionSinkTask {
  @Override
  protected int replicas() {
    return PicsouSinkConnector.link(PicsouSinkConnector.SETTINGS.parse(settings()))
        .link()
        .sending()
        .size();
  }

  @Override
  protected SinkTask newTask(int partition) {
    return new PicsouSinkTask(Sender::open, System::nanoTime, /* sharesConnector= */ true);
  }

  @Override
  protected Map<String, String> settings(Map<String, String> shared, int partition) {
    return ReplicaTasks.asReplica(shared, partition);
  }
}
