package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.replication.LogCopy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failover with clones, a third cluster, several key ranges and deletions, on real clusters. */
@Tag("slow")
class FailoverTopologyIT extends TwoClustersFixture {
  private static final String ROLES = "picsou/mirror/picsou/role/";

  @BeforeEach
  void writeKeys() {
    clientA.put("/x/1", "old");
    clientA.put("/y/1", "old");
  }

  private String mirror(int exitCode, String from, String to, String... more) {
    List<String> all = new ArrayList<>(List.of("mirror", from, to, "--until-synced"));
    all.add("--rescue-dir=" + directory.resolve("rescue"));
    all.addAll(List.of(more));
    return picsou(exitCode, all.toArray(String[]::new));
  }

  private Path rescueFile() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("rescue"))) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }

  @Test
  void aCloneOfThePromotedClusterBecomesItsStandbyButNeverItsSource() {
    mirror(0, a, b);
    picsou(0, "promote", "--lost", b);
    Etcdctl.save(clusterB, directory.resolve("backup"));
    clusterA.restore(directory.resolve("backup"), false);
    assertThat(mirror(1, a, b, "--replace")).contains("picsou mirror " + b + " " + a);
    assertThat(picsou(1, "promote", a, "--source", b)).contains("does not have its writes");

    clientB.put("/x/2", "new");
    mirror(0, b, a);
    assertThat(clientA.content("/")).isEqualTo(clientB.content("/")).containsKey("/x/2");
  }

  @Test
  void aStandbyKeepsItsDataIfThePrimaryIsRebuiltFromItsBackup() {
    mirror(0, a, b);
    Etcdctl.save(clusterB, directory.resolve("backup"));
    clientA.put("/x/2", "after the backup");
    mirror(0, a, b);
    clusterA.restore(directory.resolve("backup"), true);
    assertThat(mirror(1, a, b, "--on-restore=fail")).contains("picsou promote --lost " + b);
    picsou(0, "promote", "--lost", b);
    mirror(0, b, a, "--replace");
    assertThat(clientA.content("/")).isEqualTo(clientB.content("/")).containsKey("/x/2");
  }

  @Test
  void aSecondStandbyIsNotOverwrittenForItsLowerEpoch() {
    try (EtcdCluster clusterC = EtcdCluster.start(directory.resolve("c"), 1)) {
      String c = clusterC.endpoints();
      mirror(0, a, b);
      mirror(0, a, c);
      picsou(0, "promote", b, "--source", a);
      assertThat(picsou(1, "promote", c, "--source", a)).contains("no longer the primary");
      mirror(0, b, a);
      assertThat(picsou(0, "promote", c, "--source", a, "--dry-run")).contains("itself a standby");
      picsou(0, "promote", "--lost", a);

      assertThat(picsou(0, "promote", "--lost", c)).contains("epoch 1");
      assertThat(mirror(1, a, c, "--replace")).contains("Split brain", "epochs 2 and 1");
      mirror(0, c, a, "--discard-epoch=2");
      assertThat(mirror(1, b, a)).contains("holds a mirror").doesNotContain("restored");
    }
  }

  @Test
  void aDeletionNeedsConsentAndIsSavedAlthoughThePrimaryHasChangedTheKey() throws IOException {
    mirror(0, a, b);
    clientA.delete("/x/1");
    picsou(0, "promote", "--lost", b);
    clientB.put("/x/1", "changed");
    clientB.put("/x/2", "new");
    assertThat(mirror(1, b, a)).contains("to key /x/1.");
    mirror(0, b, a, "--replace");
    assertThat(rescueFile()).content().contains("diverged delete /x/1").doesNotContain("/x/2");
  }

  @Test
  void aDeletionInAnUnfinishedCopyIsSavedButAKeyThatWasNeverCopiedIsNot() throws IOException {
    interruptCopyBefore("/y/1");
    clientB.delete("/x/1");
    mirror(0, a, b, "--replace");
    assertThat(rescueFile()).content().contains("diverged delete /x/1").doesNotContain("/y/1");
  }

  @Test
  void allMissingKeysOfAnUnfinishedCopyAreSavedIfItsHistoryIsCompacted() throws IOException {
    interruptCopyBefore("/y/1");
    clientB.compact(clientB.delete("/x/1"));
    mirror(0, a, b, "--replace");
    assertThat(rescueFile()).content().contains("superseded delete /x/1", "superseded delete /y/1");
  }

  /** Leaves B as a mirror does that is killed before it has copied the last key. */
  private void interruptCopyBefore(String lastKey) {
    mirror(0, a, b);
    Map.Entry<String, String> checkpoint =
        clientB.content("picsou/mirror/").entrySet().stream()
            .filter(each -> each.getValue().contains(" copied=all "))
            .findFirst()
            .orElseThrow();
    String unfinished = checkpoint.getValue().replace("copied=all", "copied=<" + lastKey);
    clientB.txn(
        List.of(EtcdClient.deleteOp(lastKey), EtcdClient.putOp(checkpoint.getKey(), unfinished)));
  }

  @Test
  void keysThatARestoreHasLostAreNotTakenForDeleted() throws IOException {
    Etcdctl.save(clusterA, directory.resolve("backup"));
    clientA.put("/x/2", "after the backup");
    mirror(0, a, b);
    clusterA.restore(directory.resolve("backup"), true);
    for (int i = 0; i < 5; i++) {
      clientA.put("/x/1", "after the restore " + i);
    }
    assertThat(mirror(1, b, a)).contains("is a standby of", "If " + a + " has lost no data");
    picsou(0, "promote", "--lost", b);
    mirror(0, b, a, "--replace");
    assertThat(rescueFile()).content().doesNotContain("diverged delete");
  }

  @Test
  void rangesArePromotedTogetherAndAnnouncedOnce() {
    mirror(0, a, b, "--prefix=/x/");
    mirror(0, a, b, "--prefix=/y/");
    assertThat(picsou(0, "promote", b, "--source", a))
        .containsOnlyOnce("Stop all clients")
        .containsOnlyOnce("may write")
        .containsSubsequence(
            "Fenced", "Fenced", "Verified", "Compacted", "Verified", "Clients may write to");
    assertThat(picsou(0, "promote", b, "--source", a)).containsOnlyOnce("may write");
  }

  @Test
  void aRefusalForOneRangeLeavesAllUnchanged() {
    mirror(0, a, b, "--prefix=/x/");
    mirror(0, a, b, "--prefix=/y/");
    String key = "picsou/mirror//y/";
    long revision = clientB.put(key, clientB.content(key).get(key).replace("=all", "=<2"));
    assertThat(picsou(1, "promote", "--lost", b)).contains("--allow-incomplete");
    assertThat(clientB.revision()).isEqualTo(revision);

    assertThat(picsou(0, "promote", "--lost", b, "--prefix=/x/"))
        .contains("for the keys under /x/", "but not the keys under /y/");
    clientB.put("/x/1", "new");
    assertThat(mirror(1, a, b, "--replace")).contains("epoch 1 for the keys under /x/");
    mirror(0, a, b, "--prefix=/y/");
    assertThat(clientB.content("/")).isEqualTo(Map.of("/x/1", "new", "/y/1", "old"));
  }

  @Test
  void consentCoversNeitherOtherKeysNorALaterPromotionInTheSameEpoch() {
    mirror(0, a, b);
    Etcdctl.save(clusterB, directory.resolve("backup"));
    picsou(0, "promote", "--lost", b);
    mirror(0, a, b, "--prefix=/x/", "--discard-epoch=1");
    assertThat(mirror(1, a, b, "--prefix=/y/", "--replace")).contains("was promoted");

    clusterB.restore(directory.resolve("backup"), true);
    assertThat(picsou(0, "promote", "--lost", b)).contains("epoch 1");
    String refusal = mirror(1, a, b, "--prefix=/x/", "--discard-epoch=1");
    Matcher advice = Pattern.compile("--discard-epoch (\\d{15})").matcher(refusal);
    assertThat(advice.find()).as(refusal).isTrue();
    mirror(0, a, b, "--prefix=/x/", "--discard-epoch=" + advice.group(1));
  }

  @Test
  void consentThatAReadOnlySourceCannotRecordIsSpentToo() {
    Etcdctl.addUser(clusterA, "reader", List.of(), List.of("/x/"));
    Etcdctl.enableAuthentication(clusterA);
    Etcdctl.enableAuthentication(clusterB);
    String[] options = {
      "--prefix=/x/", "--user=reader:secret", "--dest-user=root:secret", "--discard-epoch=1"
    };
    mirror(0, a, b, options[0], options[1], options[2]);
    picsou(0, "promote", "--lost", b, options[2]);
    mirror(0, a, b, options);
    assertThat(picsou(0, "promote", "--lost", b, options[2])).contains("epoch 2");
    assertThat(mirror(1, a, b, options)).contains("--discard-epoch 2");
  }

  @Test
  void aFenceWhoseRecordTheUserMayNotReadIsRespected() {
    mirror(0, a, b);
    picsou(0, "promote", "--lost", b);
    clientB.put("picsou/applied/role/a", clientB.content(ROLES).get(ROLES));
    clientB.delete(ROLES);
    Etcdctl.addUser(clusterB, "mirror", List.of("/x/", "picsou/mirror/"), List.of());
    clientB.put("picsou/mirror//x/", "fenced: other replication has taken over these keys");
    Etcdctl.enableAuthentication(clusterB);
    assertThat(mirror(1, a, b, "--prefix=/x/", "--replace", "--dest-user=mirror:secret"))
        .contains("may have been promoted", "picsou/applied/role/");
  }

  @Test
  void aSingleCopyDoesNotWaitForTheRunningMirrorOfAnotherSource() throws IOException {
    try (EtcdCluster clusterC = EtcdCluster.start(directory.resolve("c"), 1);
        PicsouProcess service = PicsouProcess.start(directory, List.of("mirror", a, b))) {
      service.awaitThat("the copy", () -> clientB.content("/").size() == 2);
      assertThat(mirror(1, clusterC.endpoints(), b, "--replace"))
          .contains("from another cluster", "Stop it first");
      assertThat(clientB.content("/")).hasSize(2);
    }
  }

  @Test
  void aPrefixDoesNotSelectASinkOfOtherKeys() {
    mirror(0, a, b, "--prefix=/x/");
    try (LogCopy sink = new LogCopy(clusterA, 0, clusterB, EtcdConfig.INCLUDE, "/y/").start()) {
      await().until(() -> clientB.content("/y/").size() == 1);
      picsou(0, "promote", "--lost", b, "--prefix=/x/");
      assertThat(picsou(0, "promote", "--lost", b, "--prefix=/x/")).contains("already");
      clientA.put("/y/2", "new");
      await().until(() -> clientB.content("/y/").size() == 2 || sink.failure() != null);
      assertThat(sink.failure()).isNull();

      clientB.put("picsou/applied/second", "7");
      assertThat(picsou(1, "promote", "--lost", b, "--prefix=/z/")).contains("--log");
      picsou(0, "promote", "--lost", b, "--prefix=/z/", "--log=second", "--skip=drain,leases");
      clientA.put("/y/3", "new");
      await().until(() -> clientB.content("/y/").size() == 3 || sink.failure() != null);
      assertThat(sink.failure()).isNull();
    }
  }

  @Test
  void aSwitchFromAStandbyIsRefusedOnlyWhileItsPrimaryReplicates() throws IOException {
    try (EtcdCluster clusterC = EtcdCluster.start(directory.resolve("c"), 1);
        PicsouProcess service = PicsouProcess.start(directory, List.of("mirror", a, b))) {
      String c = clusterC.endpoints();
      // Until the first heartbeat, any listener at the primary's address counts as the primary.
      service.awaitThat(
          "a heartbeat",
          () ->
              clientB.content("picsou/").keySet().stream()
                  .anyMatch(key -> key.endsWith("/source/time")));
      mirror(0, b, c);
      assertThat(picsou(1, "promote", c, "--source", b)).contains("still replicating");
      clusterA.kill(0);
      try (ServerSocket loadBalancer = new ServerSocket()) {
        loadBalancer.setReuseAddress(true);
        int port = Integer.parseInt(a.substring(a.lastIndexOf(':') + 1));
        loadBalancer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        assertThat(picsou(0, "promote", c, "--source", b, "--skip=chain"))
            .contains("warning: " + b + " is itself a standby", "Clients may write");
      }
    }
  }

  @Test
  void aPromotionLeavesTheOwnKeysOfAStandbyAlone() {
    clientB.put("/own/before", "1");
    try (LogCopy sink = new LogCopy(clusterA, 0, clusterB, EtcdConfig.INCLUDE, "/y/").start()) {
      await().until(() -> clientB.count("/y/") == 1);
      clientB.put("/own/during", "1");
      clientA.put("/y/2", "new");
      await().until(() -> clientB.count("/y/") == 2);
      assertThat(sink.failure()).isNull();
    }
    clientB.put("/own/after", "1");
    assertThat(picsou(0, "promote", "--lost", b, "--skip=drain"))
        .contains("Wrote 2 keys again", "nor verifies 3 keys", "Verified 2 keys");
    assertThat(clientB.content("/own/").keySet())
        .hasSize(3)
        .allMatch(key -> clientB.get(key).getVersion() == 1);
  }

  /** Either the promotion has recorded the restore, or the new primary's history shows it. */
  @ParameterizedTest(name = "noticed: {0}")
  @ValueSource(booleans = {true, false})
  void theNewWritesOfARestoredPrimaryAreRescued(boolean noticed) throws IOException {
    mirror(0, a, b);
    Etcdctl.save(clusterA, directory.resolve("backup"));
    for (int i = 0; i < 5; i++) {
      clientA.put("/y/lost/" + i, "1");
    }
    mirror(0, a, b);
    clusterA.restore(directory.resolve("backup"), true);
    for (int i = 0; i < 10; i++) {
      clientA.put("/y/new/" + i, "1");
    }
    if (noticed) {
      mirror(1, a, b, "--on-restore=fail");
    }
    picsou(0, "promote", "--lost", b);
    if (noticed) {
      clientB.compact(clientB.put("/x/2", "new"));
    }
    mirror(0, b, a, "--replace");
    picsou(0, "rescue", rescueFile().toString(), b);
    assertThat(clientB.count("/y/new/")).isEqualTo(10);
    assertThat(clientB.count("/y/lost/")).isEqualTo(5);
  }
}
