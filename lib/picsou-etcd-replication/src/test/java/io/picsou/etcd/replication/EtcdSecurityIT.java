package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.picsou.common.tls.PemFile;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.TestCertificate;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRevision;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Authentication with users and passwords, and with mutual TLS. */
@Tag("slow")
class EtcdSecurityIT {
  @TempDir Path directory;

  /** Enables authentication, and also adds a user that may read all keys but write none. */
  static void enableAuthentication(EtcdCluster cluster) {
    Etcdctl.addUser(cluster, "reader", List.of(), List.of(""));
    Etcdctl.enableAuthentication(cluster);
  }

  /** One replica may write markers, the other one has to wait for them. */
  @Test
  void aReplicaThatMayOnlyReadWaitsForTheSnapshotOfAnother() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      try (EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
        client.put("a", "1");
        client.compact(client.put("b", "1"));
      }
      enableAuthentication(cluster);
      try (LogCopy reads =
              new LogCopy(
                  cluster, 0, null, EtcdConfig.USER, "reader", EtcdConfig.PASSWORD, "secret");
          LogCopy writes =
              new LogCopy(
                  cluster, 0, null, EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret")) {
        reads.start();
        Awaitility.await()
            .until(() -> reads.outage() != null && reads.outage().contains("snapshot"));
        writes.start();
        Awaitility.await().until(() -> reads.starts() == 1 && writes.starts() == 1);
        assertThat(reads.failure()).isNull();
      }
    }
  }

  /** It cannot write the markers either that follow the first one. */
  @Test
  void aReplicaThatMayOnlyReadGetsThroughManySnapshots() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      enableAuthentication(cluster);
      try (LogCopy writes = repeating(cluster, "root");
          LogCopy reads = repeating(cluster, "reader")) {
        writes.start();
        reads.start();
        Awaitility.await()
            .failFast(() -> assertThat(reads.failure()).isNull())
            .until(() -> reads.starts() >= 20);
      }
    }
  }

  private static LogCopy repeating(EtcdCluster cluster, String user) {
    return new LogCopy(
        cluster,
        0,
        null,
        EtcdConfig.USER,
        user,
        EtcdConfig.PASSWORD,
        "secret",
        EtcdConfig.SNAPSHOT_INTERVAL,
        "200",
        EtcdConfig.UNREACHABLE_TIMEOUT,
        "2000");
  }

  @Test
  void logsInAndAgainAfterTheMemberForgotTheToken() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      enableAuthentication(cluster);
      String[] login = {
        EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret", EtcdConfig.FORWARD_APPLIED, "true"
      };
      EtcdConfig config = ReaderRun.config(cluster.endpoint(0), login);
      try (EtcdApplier applier = EtcdApplier.open(config, "a");
          EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START)) {
        applyOne(applier, 1);
        assertThat(ReaderRun.entries(reader, 1)).hasSize(1);
        cluster.kill(0);
        cluster.restart(0);
        applyOne(applier, 2);
        assertThat(ReaderRun.entries(reader, 2)).hasSize(1);
      }
    }
  }

  private static void applyOne(EtcdApplier applier, long sequence) throws InterruptedException {
    EtcdRevision.Operation put =
        EtcdRevision.Operation.put(EtcdClient.bytes("k"), EtcdClient.bytes("v" + sequence));
    byte[] payload = new EtcdRevision(List.of(put)).encode();
    applier.apply(Frame.of(List.of(Entry.of(sequence, payload))));
    applier.flush();
    assertThat(applier.applied()).isEqualTo(sequence);
  }

  @Test
  void aWrongPasswordIsAnErrorAtOnce() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      enableAuthentication(cluster);
      String[] login = {EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "wrong"};
      EtcdConfig config = ReaderRun.config(cluster.endpoint(0), login);
      try (EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START)) {
        assertThatThrownBy(() -> ReaderRun.entries(reader, 1))
            .isInstanceOfSatisfying(RsmException.class, e -> assertThat(e.retriable()).isFalse())
            .hasMessageContaining("invalid user ID or password")
            .hasMessageContaining(EtcdConfig.PASSWORD);
      }
      assertThatThrownBy(() -> EtcdApplier.open(config, "a"))
          .isInstanceOf(RsmException.class)
          .hasMessageContaining("invalid user ID or password");
    }
  }

  @Test
  void aMissingLoginIsAnError() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      enableAuthentication(cluster);
      EtcdConfig config =
          ReaderRun.config(cluster.endpoint(0), EtcdConfig.UNREACHABLE_TIMEOUT, "500");
      try (EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START)) {
        assertThatThrownBy(() -> ReaderRun.entries(reader, 1))
            .isInstanceOf(RsmException.class)
            .hasMessageContaining("user name is empty")
            .hasMessageContaining(EtcdConfig.USER);
      }
      assertThatThrownBy(() -> EtcdApplier.open(config, "a"))
          .isInstanceOf(RsmException.class)
          .hasMessageContaining(EtcdConfig.USER);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"rsa2048", "ecp256", "ed25519"})
  void speaksTlsWithAClientCertificate(Algorithm algorithm) throws Exception {
    TestCertificate pem = TestCertificate.create(directory, algorithm);
    Map<String, String> settings = pem.settings();
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1, settings, pem.flags());
        EtcdClient client = new EtcdClient(cluster.endpoint(0), settings)) {
      client.put("a", "1");
      String[] more =
          settings.entrySet().stream()
              .flatMap(each -> List.of(each.getKey(), each.getValue()).stream())
              .toArray(String[]::new);
      String named = "https://prod_etcd:" + cluster.port(0);
      for (String endpoint : List.of(cluster.endpoint(0), named)) {
        EtcdConfig config = ReaderRun.config(endpoint, more);
        try (EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START)) {
          assertThat(ReaderRun.entries(reader, 1)).hasSize(1);
        }
      }
      assertUntrusted("other_etcd:" + cluster.port(0), settings);
      EtcdConfig stranger =
          ReaderRun.config(
              cluster.endpoint(0),
              EtcdConfig.UNREACHABLE_TIMEOUT,
              "500",
              EtcdConfig.REQUEST_TIMEOUT,
              "4000");
      assertThatThrownBy(() -> EtcdApplier.open(stranger, "a"))
          .isInstanceOf(RsmException.class)
          .hasMessageContaining("etcd.ssl");
    }
  }

  @Test
  void speaksTlsWithAPkcs12Store() throws Exception {
    TestCertificate pem = TestCertificate.renew(directory);
    char[] password = "sesame".toCharArray();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "own",
        new PemFile("key", pem.key()).privateKey(),
        password,
        new PemFile("certificate", pem.certificate()).certificates());
    Path file = directory.resolve("store.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password);
    }
    // The certificate is self-signed, so one file serves as both stores.
    Map<String, String> settings = new HashMap<>();
    for (String prefix : List.of("etcd.ssl.keystore.", "etcd.ssl.truststore.")) {
      settings.put(prefix + "type", "PKCS12");
      settings.put(prefix + "location", file.toString());
      settings.put(prefix + "password", "sesame");
    }
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1, pem.settings(), pem.flags())) {
      settings.put(EtcdConfig.ENDPOINTS, cluster.endpoint(0));
      settings.put(EtcdConfig.FORWARD_APPLIED, "true");
      EtcdConfig config = EtcdConfig.of(settings);
      try (EtcdApplier applier = EtcdApplier.open(config, "a");
          EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START)) {
        applyOne(applier, 1);
        assertThat(ReaderRun.entries(reader, 1)).isNotEmpty();
      }
      assertUntrusted("other_etcd:" + cluster.port(0), settings);
    }
  }

  /** The certificate is for other names. */
  private static void assertUntrusted(String address, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put(EtcdConfig.ENDPOINTS, "https://" + address);
    all.put(EtcdConfig.UNREACHABLE_TIMEOUT, "500");
    all.put(EtcdConfig.REQUEST_TIMEOUT, "4000");
    assertThatThrownBy(() -> EtcdApplier.open(EtcdConfig.of(all), "a"))
        .isInstanceOf(RsmException.class)
        .hasMessageContaining("the certificate is for [prod_etcd], not for other_etcd");
  }
}
