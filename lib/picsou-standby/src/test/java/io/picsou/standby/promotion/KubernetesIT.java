package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.KeyValue;
import io.picsou.standby.promotion.Pair.By;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A Kubernetes control plane loses its etcd and its API server. Its controllers keep running. */
@Tag("slow")
class KubernetesIT {
  private static final String OLD_SERVER = "192.0.2.1";
  private static final String NEW_SERVER = "192.0.2.2";

  @TempDir Path directory;

  private static void awaitPods(ControlPlane kubernetes, long pods) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> kubernetes.kubectl("get", "pods", "-o", "name").lines().count() == pods);
  }

  @ParameterizedTest
  @EnumSource
  void controllersActOnThePromotedStandbyWithoutARestart(By by) throws Exception {
    try (Pair pair = new Pair(directory, by);
        ControlPlane kubernetes = new ControlPlane(directory.resolve("kubernetes"))) {
      for (int i = 0; i < 1_000; i++) {
        pair.source.put("past", "");
      }
      kubernetes.startApiServer(pair.from.endpoint(0), OLD_SERVER);
      kubernetes.startControllers();
      kubernetes.kubectl("create", "deployment", "web", "--image=web", "--replicas=2");
      awaitPods(kubernetes, 2);
      pair.source.compact(pair.source.revision());
      pair.start();
      kubernetes.kubectl("scale", "deployment", "web", "--replicas=3");
      awaitPods(kubernetes, 3);
      pair.sync();
      kubernetes.killApiServer();

      assertThat(pair.failOver()).isTrue();

      assertEventsExpire(pair);
      kubernetes.startApiServer(pair.to.endpoint(0), NEW_SERVER);
      kubernetes.kubectl("scale", "deployment", "web", "--replicas=5");
      awaitPods(kubernetes, 5);
      await().until(() -> pair.target.count("/registry/masterleases/" + OLD_SERVER) == 0);
      assertThat(pair.target.count("/registry/masterleases/" + NEW_SERVER)).isOne();
    }
  }

  private static void assertEventsExpire(Pair pair) {
    List<KeyValue> keys = new ArrayList<>();
    pair.target.read(keys::add);
    assertThat(keys)
        .filteredOn(key -> key.getKey().toStringUtf8().startsWith("/registry/events/"))
        .isNotEmpty()
        .allSatisfy(
            key -> assertThat(pair.target.grantedTtl(key.getLease())).isBetween(3_600L, 3_660L));
  }
}
