package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.failover.LogSource;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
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
