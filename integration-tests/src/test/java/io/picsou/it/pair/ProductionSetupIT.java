package io.picsou.it.pair;

import static io.picsou.it.pair.PairFixture.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.Etcdctl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/install.md with the files of examples/production. */
@Tag("slow")
@Tag("newer-etcd")
class ProductionSetupIT {
  private static final Path WORK = TestFiles.workDirectory(ProductionSetupIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final long BUMP = 1_000_000_000_000L;

  @Test
  void theFilesPassTheCheckStartAndSwitch() throws Exception {
    assertThat(Etcdctl.canBumpRevision())
        .as("-Dpicsou.etcd names the folder that scripts/install-newer-etcd.sh prints")
        .isTrue();
    try (ProductionSites sites = new ProductionSites(WORK)) {
      sites.createSecrets();
      EtcdCluster a = sites.startEtcd("a");
      EtcdCluster b = sites.startEtcd("b");
      bump(b, BUMP);
      sites.createUser(a);
      sites.createUser(b);
      sites.startBrokers();
      sites.startWorkers();
      Path pair = sites.writePairFile();
      PairFixture.put(a, "app/order", "paid");

      assertThat(connect(pair, 0, "check"))
          .contains(
              "ok: a: the link certificate works in both directions",
              "ok: b: the link certificate works in both directions",
              "ok: b: etcd grants the permissions of a target");
      connect(pair, 0, "start", "a", "b");
      awaitOrder(b, "paid");
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(
              () -> assertThat(connect(pair, 0, "status")).contains("The copy of a in b is "));
      assertReplicatedTopics(sites);

      connect(pair, 0, "failover", "b", "--dry-run");
      assertThat(connect(pair, 0, "failover", "b"))
          .contains("Clients may write to b now.")
          .doesNotContain("raising the revision");
      PairFixture.put(b, "app/order", "shipped");
      awaitOrder(a, "shipped");

      bump(a, 2 * BUMP);
      PairFixture.put(b, "app/order", "delivered");
      awaitOrder(a, "delivered");
      connect(pair, 0, "failover", "a", "--dry-run");
    }
  }

  private static void bump(EtcdCluster cluster, long revisions) {
    Path backup = WORK.resolve(revisions + ".db");
    Etcdctl.save(cluster, backup);
    cluster.restore(backup, /* sameId= */ true, "--bump-revision=" + revisions, "--mark-compacted");
    try (EtcdClient client = cluster.client(0)) {
      assertThat(client.revision()).isGreaterThanOrEqualTo(revisions);
    }
  }

  private static void awaitOrder(EtcdCluster cluster, String state) {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> assertThat(PairFixture.content(cluster)).isEqualTo(Map.of("app/order", state)));
  }

  private static void assertReplicatedTopics(ProductionSites sites) throws Exception {
    try (Admin admin = sites.admin()) {
      List<String> names =
          admin.listTopics().names().get().stream()
              .filter(name -> name.startsWith("a-to-b-"))
              .toList();
      assertThat(names).hasSize(2);
      for (TopicDescription topic : admin.describeTopics(names).allTopicNames().get().values()) {
        assertThat(topic.partitions())
            .hasSize(3)
            .allMatch(partition -> partition.replicas().size() == 3);
      }
    }
  }
}
