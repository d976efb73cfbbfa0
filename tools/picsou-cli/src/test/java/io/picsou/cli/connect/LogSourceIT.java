package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.standby.failover.LogSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of a command to a real primary. */
class LogSourceIT {
  @Test
  void aProbeLeavesNoKeyAndACompactionPreventsAReplay(@TempDir Path directory) throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = cluster.client(0);
        KvClient etcd =
            new KvClient(
                EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints())),
                Duration.ofMinutes(1))) {
      LogSource source = new LogSource(etcd, new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, "a"));
      long before = client.revision();

      long probe = source.probe();

      assertThat(probe).isGreaterThan(before);
      assertThat(client.content()).isEmpty();
      assertThat(source.canReplayAfter(before)).isTrue();
      etcd.compact(probe);
      assertThat(source.canReplayAfter(before)).isFalse();
      assertThat(source.canReplayAfter(probe)).isTrue();
    }
  }
}
