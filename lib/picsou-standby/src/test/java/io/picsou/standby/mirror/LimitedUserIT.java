package io.picsou.standby.mirror;

import static io.picsou.standby.mirror.TwoClusters.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.standby.failover.ClusterAccess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The source lets the mirror's user read the keys below one prefix only. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class LimitedUserIT {
  @TempDir Path directory;
  private TwoClusters both;
  private EtcdClient source;

  @BeforeEach
  void start() {
    both = TwoClusters.start(directory, 1);
    both.source.put("elsewhere", "1");
    for (int i = 0; i < 100; i++) {
      both.source.put("shop/" + i, "v" + i);
    }
  }

  private void askForUsers() {
    Etcdctl.addUser(both.from, "guest", List.of(), List.of("shop/"));
    Etcdctl.enableAuthentication(both.from);
    source = new EtcdClient(both.from.endpoint(0), login("root"));
  }

  @AfterEach
  void stop() {
    if (source != null) {
      source.close();
    }
    both.close();
  }

  private static Map<String, String> login(String user) {
    return Map.of(EtcdConfig.USER, user, EtcdConfig.PASSWORD, "secret");
  }

  private MirrorSettings below(String prefix) {
    MirrorSettings all = both.below(prefix);
    return new MirrorSettings(asGuest(all.source()), all.target(), prefix, prefix, false);
  }

  private static ClusterAccess asGuest(ClusterAccess end) {
    Map<String, String> settings = new HashMap<>(end.settings());
    settings.putAll(login("guest"));
    return new ClusterAccess(settings, Map.of());
  }

  private void awaitEqual() {
    Awaitility.await()
        .atMost(TwoClusters.LIMIT)
        .untilAsserted(() -> assertThat(data(both.target, "")).isEqualTo(data(source, "shop/")));
  }

  @Test
  void mirrorsThePrefixThroughRestartsOfBoth() throws Exception {
    askForUsers();
    assertThatThrownBy(() -> MirrorRun.sync(below("shop/")))
        .hasMessageContaining("etcdctl auth enable");
    both.protectTarget();
    MirrorRun.sync(below("shop/"));
    assertThat(data(both.target, "")).hasSize(100).isEqualTo(data(source, "shop/"));
    source.delete("shop/7");
    source.put("shop/8", "while it was away");
    try (MirrorRun mirror = MirrorRun.start(below("shop/"))) {
      awaitEqual();
      for (int i = 0; i < 50; i++) {
        source.put("elsewhere", "" + i);
        source.put("shop/" + i, "again");
      }
      source.delete("shop/9");
      awaitEqual();
      long elsewhere = source.put("elsewhere", "last");
      Awaitility.await()
          .atMost(TwoClusters.LIMIT)
          .until(() -> mirror.progress().revision() >= elsewhere);

      both.from.kill(0);
      both.from.restart(0);
      source.close();
      source = new EtcdClient(both.from.endpoint(0), login("root"));
      source.delete("shop/10");
      awaitEqual();
    }
  }

  @Test
  void aRunningMirrorContinuesWhenTheSourceEnablesAuthentication() throws Exception {
    try (MirrorRun mirror = MirrorRun.start(below("shop/"))) {
      both.awaitEqual("shop/");
      askForUsers();
      // The watch may live on for a while.
      both.from.kill(0);
      both.from.restart(0);
      source.close();
      source = new EtcdClient(both.from.endpoint(0), login("root"));
      Awaitility.await()
          .atMost(TwoClusters.LIMIT)
          .until(
              () -> mirror.messages().stream().anyMatch(line -> line.contains("these keys only")));
      source.put("shop/7", "again");
      awaitEqual();
    }
  }

  @Test
  void namesWhatTheUserMayNotRead() {
    askForUsers();
    assertThatThrownBy(() -> MirrorRun.sync(below("other/")))
        .hasMessageContaining("permission denied");
  }

  @Test
  void needsOnlyItsKeysAndItsCheckpointInTheTarget() throws Exception {
    askForUsers();
    Etcdctl.addUser(both.to, "guest", List.of("shop/", "picsou/mirror/"), List.of());
    Etcdctl.enableAuthentication(both.to);
    MirrorSettings settings = below("shop/");
    ClusterAccess target = asGuest(settings.target());
    MirrorSettings asGuest = new MirrorSettings(settings.source(), target, "shop/", "shop/", false);
    MirrorRun mirror = MirrorRun.start(asGuest);
    try (EtcdClient client = new EtcdClient(both.to.endpoint(0), login("root"))) {
      Awaitility.await()
          .atMost(TwoClusters.LIMIT)
          .until(() -> data(client, "").equals(data(source, "shop/")));
      client.put("elsewhere", "does not matter");
      source.put("shop/3", "again");
      Awaitility.await()
          .atMost(TwoClusters.LIMIT)
          .until(() -> "again".equals(data(client, "").get("shop/3")));
      client.put("shop/4", "of others");
      assertThatThrownBy(mirror::await)
          .isInstanceOf(ForeignKeysException.class)
          .hasMessageContaining("shop/4");
    }
  }
}
