package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.TestCertificate;
import io.picsou.etcd.replication.LogCopy;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A mirror's standby neither exposes its primary's keys, nor misleads clients after a promotion.
 */
class SafeStandbyIT extends TwoClustersFixture {
  private static final String ROOT = "root:secret";

  @BeforeEach
  void write() {
    clientA.put("/password", "hunter2");
  }

  private String mirror(int exitCode, String from, String to, String... options) {
    List<String> all = new ArrayList<>(List.of("mirror", from, to, "--until-synced"));
    all.add("--rescue-dir=" + directory);
    all.addAll(List.of(options));
    return picsou(exitCode, all.toArray(String[]::new));
  }

  @Test
  void aPrimaryWithALoginIsCopiedOnlyIntoAStandbyWithOne() {
    Etcdctl.enableAuthentication(clusterA);
    assertThat(mirror(1, a, b, "--user", ROOT)).contains("authentication disabled", "auth enable");
    assertThat(mirror(1, a, b, "--user", ROOT, "--dry-run")).contains("auth enable");
    assertThat(clientB.content("")).isEmpty();

    Etcdctl.enableAuthentication(clusterB);
    mirror(0, a, b, "--user", ROOT, "--dest-user", ROOT);
  }

  @Test
  @Tag("slow")
  void aClientCertificateProtectsAClusterToo() {
    TestCertificate certificate = TestCertificate.renew(directory);
    try (EtcdCluster secured =
        EtcdCluster.start(directory.resolve("c"), 1, certificate.settings(), certificate.flags())) {
      Etcdctl.enableAuthentication(clusterA);
      List<String> login = new ArrayList<>(List.of("--user", ROOT));
      login.addAll(options("--dest-", certificate));
      mirror(0, a, secured.endpoints(), login.toArray(String[]::new));
      assertThat(
              mirror(1, secured.endpoints(), b, options("--", certificate).toArray(String[]::new)))
          .contains("takes a client certificate");
    }
  }

  @Test
  @Tag("slow")
  void aCertificateThatTheClusterDoesNotRequireProtectsNothing() {
    TestCertificate certificate = TestCertificate.renew(directory);
    String[] flags = {
      "--cert-file=" + certificate.certificate(), "--key-file=" + certificate.key()
    };
    try (EtcdCluster open =
        EtcdCluster.start(directory.resolve("c"), 1, certificate.settings(), flags)) {
      Etcdctl.enableAuthentication(clusterA);
      List<String> login = new ArrayList<>(List.of("--user", ROOT));
      login.addAll(options("--dest-", certificate));
      assertThat(mirror(1, a, open.endpoints(), login.toArray(String[]::new)))
          .contains("authentication disabled");
      mirror(0, open.endpoints(), b, options("--", certificate).toArray(String[]::new));
    }
  }

  private static List<String> options(String prefix, TestCertificate certificate) {
    Map<String, String> settings = certificate.settings();
    return List.of(
        prefix + "cacert=" + settings.get(EtcdConfig.SSL_CA),
        prefix + "cert=" + settings.get(EtcdConfig.SSL_CERTIFICATE),
        prefix + "key=" + settings.get(EtcdConfig.SSL_KEY));
  }

  @Test
  @Tag("slow")
  void anOpenStandbyIsStillPromotedWithTheLastWrites() {
    mirror(0, a, b);
    clientA.put("/last", "1");
    Etcdctl.enableAuthentication(clusterA);
    picsou(0, "promote", b, "--source", a, "--user", ROOT);
    assertThat(clientB.content("/")).containsKey("/last");
  }

  @Test
  void theCheckReportsInAdvanceWhatAPromotionRefuses() {
    mirror(0, a, b);
    assertThat(picsou(0, "mirror", a, b, "--check")).doesNotContain("would be refused");
    LeaseKeys layout = LeaseKeys.of(EtcdClient.bytes("picsou/mirror/"), "");
    clientB.put(layout.fact(SourceFact.REVISION).toStringUtf8(), "v1 1000000");
    assertThat(picsou(0, "mirror", a, b, "--check"))
        .contains("would be refused", "--skip revision");

    long revision = clientB.revision();
    String refusal = picsou(1, "promote", "--lost", b);
    assertThat(clientB.revision()).isEqualTo(revision);
    String advice = refusal.substring(refusal.indexOf("run: picsou ") + "run: picsou ".length());
    assertThat(picsou(0, advice.strip().split(" ", -1))).contains("Clients may write");
  }

  @Test
  @Tag("slow")
  void theEndOfAChainLacksLeasesUntilItsSourceIsPromoted() {
    try (EtcdCluster end = EtcdCluster.start(directory.resolve("c"), 1)) {
      String c = end.endpoints();
      clientA.put("/lock", "held", clientA.grant(600));
      mirror(0, a, b);
      mirror(0, b, c);
      assertThat(picsou(1, "promote", "--lost", c)).contains("end of a chain", "--skip chain");
      picsou(0, "promote", "--lost", c, "--skip=chain", "--dry-run");

      picsou(0, "promote", "--lost", b);
      mirror(0, b, c);
      assertThat(picsou(0, "promote", "--lost", c)).contains("Restored 1 lease");
    }
  }

  @Test
  void aPrimaryWithTheCheckpointOfASinkLosesNeitherLeasesNorRevisions() {
    clientA.put("picsou/applied/deleted", "7");
    clientA.put("/lock", "held", clientA.grant(600));
    mirror(0, a, b);
    long seen = clientA.revision();
    clusterA.kill(0);
    assertThat(picsou(1, "promote", "--lost", b)).contains("end of a chain", "--skip chain");

    picsou(0, "promote", "--lost", b, "--skip=chain");
    assertThat(clientB.grantedTtl(clientB.get("/lock").getLease())).isEqualTo(600);
    assertThat(clientB.get("/password").getModRevision()).isGreaterThan(seen + 1_000);
  }

  @Test
  @Tag("slow")
  void connectorsReportTheEndOfAChainToo() {
    try (EtcdCluster end = EtcdCluster.start(directory.resolve("c"), 1);
        EtcdClient client = end.client(0)) {
      String[] dryRun = {"promote", "--lost", end.endpoints(), "--skip=drain", "--dry-run"};
      mirror(0, a, b);
      try (LogCopy copy =
          new LogCopy(
                  clusterB,
                  0,
                  end,
                  EtcdConfig.HEARTBEAT_INTERVAL,
                  "1000",
                  EtcdConfig.FORWARD_APPLIED,
                  "true")
              .start()) {
        String fact = "picsou/applied/!leases/a/source/standby";
        await().until(() -> client.content(fact).containsValue("v1 1"));
        assertThat(picsou(1, dryRun)).contains("end of a chain", "--skip chain");

        picsou(0, "promote", "--lost", b, "--skip=revision");
        await().until(() -> client.content(fact).containsValue("v1 0"));
        picsou(0, dryRun);
        assertThat(copy.failure()).isNull();
      }
    }
  }

  @Test
  @Tag("slow")
  void aDemotedPrimaryKeepsItsRevisionOnlyIfTheOperatorAcceptsThat() {
    mirror(0, a, b);
    picsou(0, "promote", b, "--source", a);
    assertThat(picsou(1, "promote", "--lost", a)).contains("lower revision", "--skip revision");
    assertThat(picsou(0, "promote", "--lost", a, "--skip=revision")).contains("epoch 2");
  }
}
