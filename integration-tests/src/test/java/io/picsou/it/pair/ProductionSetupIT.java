package io.picsou.it.pair;

import static io.picsou.it.pair.PairFixture.PREFIX;
import static io.picsou.it.pair.PairFixture.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.it.fixtures.RepeatedAction;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/install.md with the files of examples/production. While a client writes, it runs a
 * switch, a bump and a switch back, and accepts no warning. It needs OpenSSL, and the newer etcd
 * that {@code make test SUITE=production} provides.
 */
@Tag("slow")
@Tag("newer-etcd")
class ProductionSetupIT {
  private static final Path WORK = TestFiles.workDirectory(ProductionSetupIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final long BUMP = 1_000_000_000_000L;
  private static final String EXPIRY =
      "warning: a: the client certificate for the REST API expires";

  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private ProductionSites sites;
  private Path pair;

  /** Both are null while the clients are stopped. */
  private EtcdClient application;

  private RepeatedAction writes;

  @BeforeEach
  void createSites() {
    sites = new ProductionSites(WORK);
  }

  @AfterEach
  void stop() throws IOException {
    try {
      stopClients();
    } finally {
      sites.close();
    }
  }

  @Test
  void theGuideLeadsThroughASwitchABumpAndASwitchBack() throws Exception {
    assertThat(Etcdctl.canBumpRevision())
        .as("-Dpicsou.etcd names the folder that scripts/install.sh newer-etcd prints")
        .isTrue();
    sites.createSecrets();
    EtcdCluster a = sites.startEtcd("a");
    EtcdCluster b = sites.startEtcd("b");
    bump(b, BUMP);
    Etcdctl.enableAuthentication(a);
    Etcdctl.addUser(a, "app", List.of(PREFIX), List.of());
    Etcdctl.addUser(b, "app", List.of(), List.of(PREFIX));
    sites.createUser(a);
    sites.createUser(b);
    sites.startBrokers();
    sites.startWorkers();
    pair = sites.writePairFile();
    assertThat(sites.admits("operator")).isTrue();
    for (String other : List.of("a", "b", "rest-b")) {
      assertThat(sites.admits(other)).as(other).isFalse();
    }

    sites.shortenOperatorCertificate();
    // The standby has no authentication yet, but it requires client certificates.
    assertThat(connect(pair, 0, "check", "a")).contains(EXPIRY);
    sites.renewCertificates();
    Etcdctl.enableAuthentication(b);
    assertThat(run("check"))
        .contains(
            "ok: a: the link certificate works in both directions",
            "ok: b: the link certificate works in both directions",
            "ok: b: etcd grants the permissions of a target");
    startClients(a);
    assertThat(run("start", "a", "b")).doesNotContain("Next, bump");
    awaitCopy(b);
    assertReplicatedTopics();

    switchTo("b", a, b);
    bump(a, 2 * BUMP);
    awaitCopy(a);

    switchTo("a", b, a);
    bump(b, 2 * BUMP);
    stopClients();
    awaitCopy(b);
    assertThat(PairFixture.content(a)).isEqualTo(acknowledged);

    sites.shortenOperatorCertificate();
    assertThat(connect(pair, 0, "status")).contains(EXPIRY);
  }

  /** Runs a command that must succeed without a warning. */
  private String run(String command, String... arguments) {
    return run(output -> {}, command, arguments);
  }

  private String run(Consumer<String> listener, String command, String... arguments) {
    String output = connect(pair, listener, 0, command, arguments);
    System.out.printf("$ %s %s%n%s", command, String.join(" ", arguments), output);
    assertThat(output).doesNotContain("warning", "restart the clients");
    return output;
  }

  private void switchTo(String side, EtcdCluster from, EtcdCluster to) {
    run("failover", side, "--dry-run");
    Consumer<String> operator =
        output -> {
          if (output.contains("Clients may write")) {
            if (writes == null) {
              assertThat(PairFixture.content(to)).isEqualTo(acknowledged);
              Etcdctl.grant(to, "app", "readwrite", PREFIX);
              startClients(to);
            }
          } else if (output.contains("Stop all clients") && writes != null) {
            stopClients();
            Etcdctl.grant(from, "app", "read", PREFIX);
          }
        };
    assertThat(run(operator, "failover", side))
        .contains("stays a complete copy", "The switch is complete", " by " + 2 * BUMP)
        .doesNotContain("raising the revision");
    try (EtcdClient late = sites.application(from)) {
      assertThatThrownBy(() -> late.put(PREFIX + "late", "1"))
          .hasMessageContaining("permission denied");
    }
  }

  private void startClients(EtcdCluster primary) {
    application = sites.application(primary);
    writes =
        new RepeatedAction(
            Duration.ofMillis(200),
            () -> {
              String key = PREFIX + acknowledged.size();
              // An election on a busy machine can fail a write.
              await()
                  .atMost(TIMEOUT)
                  .ignoreExceptions()
                  .until(() -> application.put(key, "paid") > 0);
              acknowledged.put(key, "paid");
            });
  }

  private void stopClients() {
    if (writes != null) {
      writes.close();
      application.close();
      writes = null;
      application = null;
    }
  }

  private void bump(EtcdCluster standby, long revisions) throws Exception {
    Path snapshot = WORK.resolve("standby.db");
    Etcdctl.save(standby, snapshot);
    if (writes != null) {
      // The restore takes this write from the standby, so the sink has to repeat it.
      String later = PREFIX + (acknowledged.size() + 1);
      await().atMost(TIMEOUT).until(() -> PairFixture.content(standby).containsKey(later));
    }
    int[] members = IntStream.range(0, standby.size()).toArray();
    IntStream.of(members).forEach(standby::kill);
    for (int member : members) {
      new ProductionScripts(WORK).bumpMember(standby, member, snapshot, revisions, "none");
    }
    standby.restartAll(members);
  }

  private void awaitCopy(EtcdCluster standby) {
    Map<String, String> written = Map.copyOf(acknowledged);
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          assertThat(PairFixture.content(standby)).containsAllEntriesOf(written);
          run("status");
        });
    run("verify");
  }

  private void assertReplicatedTopics() throws Exception {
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
