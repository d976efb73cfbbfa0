package io.picsou.etcd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterSplitIT {
  @TempDir Path directory;

  private static Optional<String> find(String... endpoints) throws InterruptedException {
    return ClusterSplit.find(
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, String.join(",", endpoints))),
        Duration.ofSeconds(2));
  }

  @Test
  void onlyMembersThatServeAnotherClusterAreReported() throws InterruptedException {
    try (EtcdCluster cluster = EtcdCluster.start(directory.resolve("three"), 3);
        EtcdCluster stray = EtcdCluster.start(directory.resolve("one"), 1)) {
      assertThat(find(cluster.endpoints(), cluster.startProxy())).isEmpty();
      assertThat(find(stray.endpoint(0), cluster.endpoint(1), cluster.endpoint(2)).orElseThrow())
          .contains(stray.endpoint(0) + "]");
      cluster.pause(0);
      assertThat(find(cluster.endpoints())).isEmpty();
      cluster.kill(0);
      cluster.forceNewCluster(0);
      await().until(() -> find(cluster.endpoints()).isPresent());
    }
  }
}
