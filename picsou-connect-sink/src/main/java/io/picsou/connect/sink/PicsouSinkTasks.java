package io.picsou.connect.sink;

import io.picsou.common.connect.ReplicaTasks;
import io.picsou.connect.sink.link.Sender;
import io.picsou.connect.sink.partition.PerPartitionSinkTask;
import io.picsou.core.cluster.Cluster;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkTask;

/** Runs one sender for each assigned partition. Partition i is sender i's copy of the log. */
public final class PicsouSinkTasks extends PerPartitionSinkTask {
  @Override
  protected SinkTask newTask(int partition) {
    return new PicsouSinkTask(Sender::open, System::nanoTime, /* sharesConnector= */ true);
  }

  @Override
  protected Map<String, String> settings(Map<String, String> shared, int partition) {
    Cluster sending =
        PicsouSinkConnector.link(PicsouSinkConnector.SETTINGS.parse(shared)).link().sending();
    if (partition >= sending.size()) {
      throw new ConnectException(
          ("Partition %d of the topic would be the log of sender %d, but picsou.sending.replicas"
                  + " lists only %d. Correct it, or the setting topics.")
              .formatted(partition, partition, sending.size()));
    }
    return ReplicaTasks.asReplica(shared, partition);
  }
}
