package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Verifies when a log carries leases, and that its replicas agree on every entry. */
@Execution(ExecutionMode.CONCURRENT)
class LogLeasesIT {
  /** Anchors would add revisions, which these tests count. */
  private static final String[] NO_PROOF = {EtcdConfig.ON_RESTORE, "snapshot"};

  private static final String NAME = "picsou/applied/sources/a";

  @TempDir Path directory;

  private static Map<Long, String> entries(LogCopy replica) {
    Map<Long, String> texts = new TreeMap<>();
    synchronized (replica.entries) {
      replica.entries.forEach((sequence, entry) -> texts.put(sequence, text(entry)));
    }
    return texts;
  }

  private static String text(Entry entry) {
    List<String> headers =
        entry.headers().stream()
            .map(each ->
                each.name()
                    + "="
                    + (each.value() == null
                        ? ""
                        : new String(each.value(), StandardCharsets.US_ASCII)))
            .toList();
    return headers + " " + Arrays.toString(entry.payload());
  }

  private static void awaitEnd(EtcdClient client, LogCopy... replicas) {
    await()
        .until(() ->
            Arrays.stream(replicas)
                .allMatch(each -> each.offset().sequence() == client.revision() - 1));
  }

  @Test
  void aReplicaThatReadsAfterTheLeasesHaveEndedMakesTheSameEntries() {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = cluster.client(0);
        LogCopy first = new LogCopy(cluster, 0, null, NO_PROOF).start();
        LogCopy late =
            new LogCopy(
                cluster,
                0,
                null,
                EtcdConfig.ON_RESTORE,
                "snapshot",
                EtcdConfig.ON_COMPACTION,
                "fail")) {
      client.put("first", "");
      await().until(() -> client.count(NAME) == 1);
      long lease = client.grant(600);
      client.put("lock", "", lease);
      String ttl = "picsou.lease.ttls=" + Long.toHexString(lease) + ":600";
      await().until(() -> entries(first).toString().contains(ttl));
      long noted = client.put("plain", "");
      client.put("lock", "again", lease);
      client.revoke(lease);
      awaitEnd(client, first, late.start());

      assertThat(entries(late)).isEqualTo(entries(first));
      assertThat(entries(late).get(3L))
          .contains("picsou.leases=0:" + Long.toHexString(lease) + ":4");
      assertThat(client.revision()).as("each TTL is written once").isEqualTo(noted + 2);
    }
  }

  @Test
  void anExistingLogKeepsItsEntriesUntilLeasesAreSwitchedOn() {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = cluster.client(0)) {
      client.put(NAME, "v1");
      long lease = client.grant(600);
      client.put("lock", "", lease);
      LogCopy old =
          new LogCopy(
              cluster,
              0,
              null,
              EtcdConfig.ON_RESTORE,
              "snapshot",
              EtcdConfig.ON_COMPACTION,
              "fail");
      try (old) {
        awaitEnd(client, old.start());
      }
      LogCopy upgraded = old.with(cluster, 0, null, NO_PROOF);
      try (upgraded) {
        upgraded.start();
        client.put("lock", "again", lease);
        await().until(() -> client.count("picsou/applied/owner/a") == 1);
        awaitEnd(client, upgraded);
        assertThat(entries(upgraded).values()).hasSize(4).allMatch(text -> text.startsWith("[] "));
      }
      try (LogCopy switching =
              upgraded
                  .with(
                      cluster,
                      0,
                      null,
                      EtcdConfig.ON_RESTORE,
                      "snapshot",
                      EtcdConfig.LEASES,
                      "true")
                  .start();
          LogCopy other = upgraded.with(cluster, 0, null, NO_PROOF)) {
        await()
            .until(() ->
                client.get("picsou/applied/snapshot/a").getValue().toStringUtf8().endsWith(" end"));
        awaitEnd(client, switching, other.start());
        assertThat(entries(other)).isEqualTo(entries(switching));
        assertThat(entries(other).toString()).contains("picsou.leases=0:", ":600");
      }
    }
  }

  /** The scan for leased keys must also work with etcd 3.7, whose keys-only ranges omit leases. */
  @Test
  void aLogThatStartsAtABackupSendsTheBackupsLeases() {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = cluster.client(0)) {
      client.put("lock", "", client.grant(600));
      String base = Long.toString(client.revision());
      try (LogCopy log =
          new LogCopy(cluster, 0, null, EtcdConfig.BASE_REVISION, base, EtcdConfig.LEASES, "true")
              .start()) {
        // The lock sorts before this key, so it has index 0 in the snapshot.
        client.put("other", "");
        await().until(() -> entries(log).toString().contains("picsou.leases=0:"));
      }
    }
  }

  @Test
  void theSwitchStopsReleasesWithoutLeases() {
    // Those releases treat every value of this form as a marker, and fail unless it has version 1.
    assertThat(SnapshotMarker.BEGIN_WITH_LEASES.toStringUtf8())
        .matches("v[0-9]{1,9} start=.*")
        .doesNotStartWith("v1 ");
    assertThat(SnapshotMarker.isMarker(SnapshotMarker.BEGIN_WITH_LEASES)).isFalse();
  }

  @Test
  void aReplicaThatResumesBetweenTwoSwitchesReadsTheStateOfItsRevision() {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = cluster.client(0);
        LogCopy first = new LogCopy(cluster, 0, null).start()) {
      client.put("first", "");
      await().until(() -> client.count(NAME) == 1);
      awaitEnd(client, first);
      try (LogCopy lagging = first.with(cluster, 0, null);
          LogCopy off = first.with(cluster, 0, null, EtcdConfig.LEASES, "false")) {
        long lease = client.grant(600);
        client.put("before", "", lease);
        await().until(() -> client.count("picsou/applied/ttl/a") == 1);
        off.start();
        await().until(() -> client.get(NAME).getValue().equals(LeaseSwitch.OFF));
        client.put("after", "", lease);
        awaitEnd(client, first, off, lagging.start());

        assertThat(entries(lagging)).isEqualTo(entries(first)).isEqualTo(entries(off));
        assertThat(entries(lagging).values())
            .filteredOn(text -> text.contains("picsou.leases"))
            .hasSize(1);
      }
    }
  }
}
