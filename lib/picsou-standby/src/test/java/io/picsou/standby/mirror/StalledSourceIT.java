package io.picsou.standby.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.SlowDisk;
import io.picsou.standby.failover.ClusterAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The disk of the member that a mirror follows stalls, and the other two members keep accepting
 * writes.
 */
@Tag("slow")
class StalledSourceIT {
  @TempDir private Path directory;

  /**
   * The guest may read only the prefix, so its mirror opens new connections, and compares all keys
   * again.
   */
  @ParameterizedTest
  @ValueSource(strings = {"root", "guest"})
  void theMirrorContinuesWithAnotherMember(String user) throws Exception {
    try (EtcdCluster from =
            EtcdCluster.startOnSlowDisks(
                directory.resolve("from"),
                3,
                SlowDisk.PRODUCTION,
                login("root"),
                "--bcrypt-cost=4");
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 1, login("root"));
        EtcdClient source = from.client(2);
        EtcdClient target = to.client(0)) {
      from.moveLeaderTo(2);
      Etcdctl.addUser(from, "guest", List.of(), List.of("shop/"));
      Etcdctl.enableAuthentication(from);
      Etcdctl.enableAuthentication(to);
      Map<String, String> protectedTarget = new HashMap<>(login("root"));
      protectedTarget.put(EtcdConfig.ENDPOINTS, to.endpoints());
      Map<String, String> settings = new HashMap<>(login(user));
      settings.put(EtcdConfig.ENDPOINTS, from.endpoints());
      ClusterAccess standby = new ClusterAccess(protectedTarget, Map.of());

      try (MirrorRun mirror =
          MirrorRun.start(
              new MirrorSettings(
                  new ClusterAccess(settings, Map.of()), standby, "shop/", "shop/", false))) {
        for (int i = 0; i < 5; i++) {
          if (i == 2) {
            from.disk(0).stall();
          }
          source.put("shop/" + i, "", source.grant(600));
          await()
              .pollDelay(Duration.ofSeconds(1))
              .untilAsserted(() ->
                  assertThat(target.content("shop/"))
                      .as("%s", mirror.messages())
                      .isEqualTo(source.content("shop/")));
        }
      }
    }
  }

  private static Map<String, String> login(String user) {
    return Map.of(EtcdConfig.USER, user, EtcdConfig.PASSWORD, "secret");
  }
}
