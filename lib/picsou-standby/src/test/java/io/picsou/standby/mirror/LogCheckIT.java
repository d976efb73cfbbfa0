package io.picsou.standby.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.LogCopy;
import io.picsou.standby.failover.ClusterAccess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares two clusters that connectors replicate through a log. */
@Tag("slow")
class LogCheckIT {
  @TempDir Path directory;

  /** The notes of the last comparison. */
  private List<String> notes;

  @Test
  void findsTheKeysThatDiffer() throws InterruptedException {
    try (EtcdCluster from = EtcdCluster.start(directory.resolve("from"), 1);
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 1);
        EtcdClient source = new EtcdClient(from.endpoint(0));
        EtcdClient target = new EtcdClient(to.endpoint(0));
        LogCopy copy = new LogCopy(from, 0, to).start()) {
      source.put("k/a", "1");
      source.put("k/b", "1");
      awaitEqual(source, target);
      assertThat(differences(from, to)).isEmpty();

      copy.close();
      source.put("k/b", "2");
      assertThat(differences(from, to)).as("the target shows an older state").isEmpty();

      source.compact(source.revision());
      copy.start();
      awaitEqual(source, target);
      Awaitility.await().untilAsserted(() -> assertThat(differences(from, to)).isEmpty());
      copy.close();
      target.delete("k/a");
      target.put("k/c", "1");
      assertThat(differences(from, to))
          .containsExactly("k/a is missing in the target", "k/c is in the target only");
    }
  }

  @ParameterizedTest(name = "leases: {0}, from a backup: {1}")
  @CsvSource({"auto,true", "false,true", "auto,false", "false,false"})
  void aSeededTargetIsComparedAfterItsBaseRevision(String leases, boolean fromBackup)
      throws InterruptedException {
    try (EtcdCluster from = EtcdCluster.start(directory.resolve("from"), 1);
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 1);
        EtcdClient source = from.client(0)) {
      for (int i = 0; i < 20; i++) {
        source.put("k/a", "v" + i);
      }
      if (fromBackup) {
        Etcdctl.save(from, directory.resolve("backup"));
        to.restore(directory.resolve("backup"), false);
      }
      String[] settings = {
        EtcdConfig.BASE_REVISION, "" + source.revision(), EtcdConfig.LEASES, leases
      };
      source.put("k/a", "later");
      try (EtcdClient target = to.client(0);
          LogCopy copy = new LogCopy(from, 0, to, settings).start()) {
        awaitEqual(source, target);
        copy.close();
        assertThat(differences(from, to)).isEmpty();
        target.delete("k/a");
        assertThat(differences(from, to)).containsExactly("k/a is missing in the target");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void findsALostLeaseIfLeasesAreReplicated(boolean leases) throws InterruptedException {
    try (EtcdCluster from = EtcdCluster.start(directory.resolve("from"), 1);
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 1);
        EtcdClient source = from.client(0);
        EtcdClient target = to.client(0);
        LogCopy copy =
            new LogCopy(from, 0, to, EtcdConfig.LEASES, leases ? "auto" : "false").start()) {
      source.put("k/plain", "1");
      awaitEqual(source, target);
      source.put("k/leader", "1", source.grant(900));
      source.put("k/kept", "1", source.grant(900));
      awaitEqual(source, target);
      copy.close();
      assertThat(differences(from, to)).isEmpty();
      assertThat(notes)
          .hasSize(leases ? 0 : 1)
          .allMatch(note -> note.contains("the leases of 2 keys"));

      target.put("k/leader", "1");
      target.put("k/plain", "1", target.grant(900));
      assertThat(differences(from, to))
          .hasSize(leases ? 2 : 1)
          .allMatch(line -> line.contains("lease"));
    }
  }

  @Test
  void findsADamagedMemberAndNamesOneThatIsDown() throws Exception {
    try (EtcdCluster from = EtcdCluster.start(directory.resolve("from"), 1);
        EtcdCluster to = EtcdCluster.start(directory.resolve("to"), 3);
        EtcdClient source = from.client(0);
        EtcdClient target = to.client(2);
        LogCopy copy = new LogCopy(from, 0, to).start()) {
      source.put("k/account", "balance-1000");
      awaitEqual(source, target);
      copy.close();
      target.compact(target.revision()); // This makes the member commit its database.
      to.kill(2);
      assertThat(differences(from, to)).isEmpty();
      assertThat(notes).singleElement().asString().contains("Not checked", to.endpoint(2));

      try (Stream<Path> files = Files.walk(directory.resolve("to"))) {
        Path database = files.filter(file -> file.endsWith("snap/db")).sorted().toList().get(2);
        Files.writeString(
            database,
            Files.readString(database, StandardCharsets.ISO_8859_1)
                .replace("balance-1000", "balance-0000"),
            StandardCharsets.ISO_8859_1);
      }
      to.restart(2);
      assertThat(differences(from, to))
          .containsExactly("k/account differs between the members of the target");
    }
  }

  private static void awaitEqual(EtcdClient source, EtcdClient target) {
    Awaitility.await()
        .untilAsserted(() ->
            assertThat(TwoClusters.data(target, "k/")).isEqualTo(TwoClusters.data(source, "k/")));
  }

  private List<String> differences(EtcdCluster from, EtcdCluster to) throws InterruptedException {
    MirrorSettings settings = new MirrorSettings(end(from), end(to), "", "", false);
    List<Difference> found = new ArrayList<>();
    try (MirrorCheck check = new MirrorCheck(settings, () -> false)) {
      check.run(found::add);
      notes = check.notes();
    }
    return found.stream().map(Difference::toString).toList();
  }

  private static ClusterAccess end(EtcdCluster cluster) {
    return new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()), Map.of());
  }
}
