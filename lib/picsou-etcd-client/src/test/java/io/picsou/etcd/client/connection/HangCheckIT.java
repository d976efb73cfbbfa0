package io.picsou.etcd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.SlowDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Keeps the facts about etcd on which the check relies. The members require a login, which the
 * check does not use.
 */
@Tag("slow")
@Tag("ci")
class HangCheckIT {
  private static final Map<String, String> ROOT =
      Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");

  @TempDir private Path directory;

  @Test
  void aMemberHangsOnlyWhileAnotherOneServes() throws Exception {
    try (EtcdCluster cluster =
            EtcdCluster.startOnSlowDisks(
                directory, 3, SlowDisk.PRODUCTION, ROOT, "--bcrypt-cost=4");
        EtcdClient client = cluster.client(2)) {
      cluster.moveLeaderTo(2);
      Etcdctl.enableAuthentication(cluster);
      assertThat(check(cluster, Duration.ofMinutes(1))).as("a healthy member").isZero();

      cluster.disk(0).stall();
      client.put("key", "");
      await("another member is chosen").until(() -> check(cluster, Duration.ZERO) != 0);

      cluster.kill(1);
      assertThat(check(cluster, Duration.ZERO)).as("without a quorum").isZero();
    }
  }

  private static int check(EtcdCluster cluster, Duration grace) throws InterruptedException {
    EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()));
    try (HangCheck check = new HangCheck(config, 0, grace)) {
      return check.run();
    }
  }
}
