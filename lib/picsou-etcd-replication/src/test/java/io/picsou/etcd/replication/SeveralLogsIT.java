package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdOffset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Further sources begin to read a cluster whose log is running. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class SeveralLogsIT {
  private static final String MARKER = "picsou/applied/snapshot/a";
  private static final String OWNER = "picsou/applied/owner/a";
  private static final String REGISTRATION = "picsou/applied/sources/a";

  @TempDir Path directory;
  private final List<LogCopy> logs = new ArrayList<>();
  private EtcdCluster cluster;
  private EtcdClient client;
  private LogCopy first;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
    client = cluster.client(0);
    client.put("/shop/1", "1");
    first = run("a", "first", EtcdConfig.ON_RESTORE, "fail");
    await().until(() -> client.count(OWNER) == 1);
  }

  @AfterEach
  void stop() {
    logs.forEach(LogCopy::close);
    client.close();
    cluster.close();
  }

  private LogCopy run(String log, String connector, String... settings) {
    return run(new LogCopy(log, cluster, 0, null, settings).of(connector));
  }

  private LogCopy run(LogCopy log) {
    logs.add(log);
    return log.start();
  }

  /** Starts a source that is expected to be refused, and shortens its wait for that. */
  private LogCopy newcomer(String setting, String value) {
    return run(
        "a",
        "second",
        EtcdConfig.UNREACHABLE_TIMEOUT,
        "5000",
        EtcdConfig.ON_RESTORE,
        "fail",
        setting,
        value);
  }

  private static void assertRefused(LogCopy newcomer, String reason) {
    await().until(() -> newcomer.failure() != null);
    assertThat(newcomer.failure()).hasMessageContainingAll("already named a", reason, "rsm.id");
    assertThat(newcomer.entries).isEmpty();
  }

  private void assertFollows(LogCopy log) {
    long revision = client.put("/shop/2", "2");
    await()
        .failFast(() -> assertThat(log.failure()).isNull())
        .until(() -> {
          EtcdOffset offset = log.offset();
          return offset.sequence() - (offset.shift() == null ? -1 : offset.shift()) >= revision;
        });
  }

  @Test
  void aNewcomerWithOtherSettingsIsRefusedAndWritesNothing() {
    Map<String, String> conflicts =
        Map.of(
            EtcdConfig.INCLUDE, "/shop/",
            EtcdConfig.BASE_REVISION, "2",
            EtcdConfig.LEASES, "false",
            EtcdConfig.ON_RESTORE, "snapshot");
    Map<String, LogCopy> newcomers = new HashMap<>();
    conflicts.forEach((setting, value) -> newcomers.put(setting, newcomer(setting, value)));

    newcomers.forEach((setting, newcomer) -> assertRefused(newcomer, setting));
    assertThat(client.count(MARKER)).isZero();
    assertThat(client.get(REGISTRATION).getVersion()).isOne();
    assertThat(client.get(OWNER).getVersion()).isOne();
    assertFollows(first);
  }

  @Test
  void logsWithOtherNamesTakeTheirOwnSnapshots() {
    assertFollows(first);
    LogCopy shop =
        run("b", "second", EtcdConfig.INCLUDE, "/shop/", EtcdConfig.SNAPSHOT_INTERVAL, "300");
    LogCopy all =
        run("c", "third", EtcdConfig.LEASES, "false", EtcdConfig.SNAPSHOT_INTERVAL, "300");
    await().until(() -> shop.starts() >= 2 && all.starts() >= 2);

    List.of(first, shop, all).forEach(this::assertFollows);
    assertThat(first.starts()).isZero();
  }

  /** Without its owner key, the log looks like one that an older release reads. */
  @Test
  void aLogWithoutAnOwnerIsAskedForItsKeys() {
    client.delete(OWNER);
    // This newcomer needs its full wait, because it takes the name if the log answers too late.
    LogCopy other = run("a", "second", EtcdConfig.ON_RESTORE, "fail", EtcdConfig.INCLUDE, "/shop/");
    assertRefused(other, "selects different keys");

    LogCopy replica = run("a", "second", EtcdConfig.ON_RESTORE, "fail");
    assertFollows(first);
    assertFollows(replica);
    assertThat(first.offset().shift()).as("the log was not renumbered").isNull();
    assertThat(client.count(OWNER)).isZero();
  }

  @Test
  void onlyTheFirstConnectorMayChangeTheKeysOfASharedLog() {
    LogCopy second = run("a", "second", EtcdConfig.ON_RESTORE, "fail");
    assertFollows(second);
    second.close();
    LogCopy changed =
        run(
            second.with(
                cluster, 0, null, EtcdConfig.INCLUDE, "/shop/", EtcdConfig.SNAPSHOT_INTERVAL, "1"));
    assertFollows(changed);
    assertThat(client.count(MARKER)).isZero();

    client.put(MARKER, "begin");
    await().until(() -> changed.failure() != null);
    assertThat(changed.failure()).hasMessageContaining("by connector first");
    assertFollows(first);
    assertThat(first.offset().shift()).as("the log was not renumbered").isNull();
  }

  @Test
  void theNameIsFreeOnceTheKeysOfTheRefusalAreDeleted() {
    client.put(MARKER, "begin");
    await().until(() -> first.starts() == 1);
    first.close();
    LogCopy newcomer = newcomer(EtcdConfig.INCLUDE, "/shop/");
    assertRefused(newcomer, "delete the keys " + REGISTRATION + " and " + MARKER);

    client.delete(REGISTRATION);
    client.delete(MARKER);
    newcomer.start();
    await().until(() -> newcomer.starts() >= 1 && newcomer.offset().shift() != null);
    assertFollows(newcomer);
    assertThat(client.get(OWNER).getValue().toStringUtf8()).endsWith("connector=second");
  }

  @Test
  void aConnectorThatIsRegisteredAgainMayHaveOtherSettingsOnceItsLogHasStopped() {
    LogCopy again =
        run("a", "first", EtcdConfig.INCLUDE, "/shop/", EtcdConfig.ON_RESTORE, "snapshot");
    assertRefused(again, "selects different keys");
    assertFollows(first);
    first.close();
    again.start();
    assertFollows(again);
    assertThat(client.get(OWNER).getValue().toStringUtf8()).contains("restore=snapshot");
  }

  @Test
  void newPrefixesOfASharedLogNeedARequestForASnapshot() {
    LogCopy second = run("a", "second");
    assertFollows(second);
    assertFollows(first);
    second.close();
    first.close();

    LogCopy changed = run(first.with(cluster, 0, null, EtcdConfig.INCLUDE, "/shop/"));
    await().until(() -> changed.failure() != null);
    assertThat(changed.failure()).hasMessageContaining("request a snapshot");

    changed.close();
    client.put(MARKER, "begin");
    changed.start();
    await()
        .failFast(() -> assertThat(changed.failure()).isNull())
        .until(() -> changed.starts() == 1);
  }
}
