package io.picsou.standby.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.standby.failover.ClusterAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MirrorAgeIT {
  @Test
  void theAgeSurvivesARestartWithoutTheSource(@TempDir Path directory) throws Exception {
    try (TwoClusters clusters = TwoClusters.start(directory, 1)) {
      clusters.source.put("key", "value");
      try (MirrorRun mirror = start(clusters, "1000")) {
        awaitCompleteUntil(mirror, Instant.now());
        long revision = clusters.source.revision();
        awaitCompleteUntil(mirror, Instant.now().plusSeconds(2));
        assertThat(clusters.source.revision())
            .as("the revision of the idle source")
            .isEqualTo(revision);
      }
      Instant stopped = Instant.now();
      clusters.from.kill(0);

      try (MirrorRun mirror = start(clusters, "1000")) {
        await().atMost(TwoClusters.LIMIT).until(() -> age(mirror) > 5);
        assertThat(secondsSince(stopped)).isLessThanOrEqualTo(age(mirror));
      }

      clusters.from.restart(0);
      try (MirrorRun mirror = start(clusters, "0")) {
        await()
            .atMost(TwoClusters.LIMIT)
            .until(() -> clusters.target.content("picsou/").containsValue("v1 0"));
        await().atMost(TwoClusters.LIMIT).until(() -> Double.isNaN(age(mirror)));
      }
    }
  }

  private static MirrorRun start(TwoClusters clusters, String interval) {
    Map<String, String> source =
        Map.of(
            EtcdConfig.ENDPOINTS,
            clusters.from.endpoints(),
            EtcdConfig.HEARTBEAT_INTERVAL,
            interval);
    return MirrorRun.start(
        new MirrorSettings(
            new ClusterAccess(source, Map.of()), clusters.all().target(), "", "", false));
  }

  private static void awaitCompleteUntil(MirrorRun mirror, Instant time) {
    await().atMost(TwoClusters.LIMIT).until(() -> secondsSince(time) > age(mirror));
  }

  private static double age(MirrorRun mirror) {
    return mirror.progress().copyAgeSeconds();
  }

  private static double secondsSince(Instant time) {
    return Duration.between(time, Instant.now()).toMillis() / 1e3;
  }
}
