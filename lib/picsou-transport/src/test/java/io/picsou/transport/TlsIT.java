package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.tls.StoreSettings;
import io.picsou.core.cluster.Link;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs links with mutual TLS over real sockets. Sender 0 and both receivers have valid
 * certificates, and must keep working whatever sender 1 presents.
 */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class TlsIT {
  private static final Duration POLL = Duration.ofSeconds(20);

  @TempDir private Path directory;
  private final Link link = Loopback.link("l", 2, 2);
  private TestCertificates certificates;
  private ReceiverEndpoint receiver0;
  private ReceiverEndpoint receiver1;
  private SenderEndpoint sender;

  @BeforeEach
  void openValidEndpoints() throws Exception {
    certificates = new TestCertificates(directory, "ca");
    receiver0 = ReceiverEndpoint.open(link, 0, with(certificates.of("r", 0)), 0);
    receiver1 = ReceiverEndpoint.open(link, 1, with(certificates.of("r", 1)), 0);
    sender = SenderEndpoint.open(link, 0, with(certificates.of("s", 0)), 0);
  }

  @AfterEach
  void closeEndpoints() {
    sender.close();
    receiver1.close();
    receiver0.close();
  }

  private static EndpointOptions with(TlsFiles files) {
    return Loopback.options().withTls(files);
  }

  /** The first stripe belongs to sender 0, so these entries need no other sender. */
  private void assertTheLinkStillWorks() throws InterruptedException {
    assertThat(sender.offer(Loopback.run(1, 2, 100), POLL)).isTrue();
    assertThat(receiver0.poll(POLL).last()).isEqualTo(2);
    assertThat(receiver1.poll(POLL).last()).isEqualTo(2);
    assertThat(receiver0.status()).contains("sender 1: not connected yet");
  }

  private void assertRejected(EndpointOptions options, String message) throws Exception {
    try (SenderEndpoint rejected = SenderEndpoint.open(link, 1, options, 0)) {
      await()
          .atMost(POLL)
          .untilAsserted(() -> assertThat(rejected.status()).containsPattern(message));
      assertThat(rejected.failure()).isNull();
      assertTheLinkStillWorks();
      assertThat(rejected.network().connections()).isZero();
    }
  }

  @Test
  void validCertificatesConnect() throws Exception {
    try (SenderEndpoint other = SenderEndpoint.open(link, 1, with(certificates.of("s", 1)), 0)) {
      Loopback.awaitConnected(other, 2);
      for (SenderEndpoint offering : new SenderEndpoint[] {sender, other}) {
        assertThat(offering.offer(Loopback.run(1, 20, 1000), POLL)).isTrue();
      }
      long last = 0;
      while (last < 20) {
        last = receiver0.poll(POLL).last();
      }
    }
  }

  @Test
  void rejectsASenderOfAnotherAuthority() throws Exception {
    TlsFiles foreign = new TestCertificates(directory, "another").of("s", 1);
    TlsFiles known = certificates.of("s", 1);
    TlsFiles mixed =
        new TlsFiles(foreign.certificate(), foreign.key(), known.authorities(), StoreSettings.NONE);
    assertRejected(with(mixed), "not reachable: .*(certificate|alert)");
  }

  @Test
  void rejectsAReceiverOfAnotherAuthority() throws Exception {
    TlsFiles foreign = new TestCertificates(directory, "another").of("s", 1);
    assertRejected(with(foreign), "not reachable: .*certification path");
  }

  @Test
  void rejectsAnExpiredCertificate() throws Exception {
    assertRejected(with(certificates.expired("s", 1)), "not reachable: .*(certificate|alert)");
  }

  @Test
  void aCertificateOfAnotherReplicaIsRefusedByName() throws Exception {
    assertRejected(
        with(certificates.of("s", 0)),
        "refused: the certificate of picsou://s/1 is for \\[picsou://s/0\\]; give every replica");
    // The other receiver may not have answered yet.
    await().until(() -> receiver0.network().refusals() + receiver1.network().refusals() > 0);
  }

  @Test
  void aReceiverWithTheCertificateOfAnotherIsRefused() throws Exception {
    receiver1.close();
    receiver1 = ReceiverEndpoint.open(link, 1, with(certificates.of("r", 0)), 0);
    await()
        .atMost(POLL)
        .untilAsserted(() ->
            assertThat(sender.status())
                .contains("refused: the certificate of picsou://r/1 is for [picsou://r/0]"));
  }

  @Test
  void rejectsAPlaintextSender() throws Exception {
    assertRejected(Loopback.options(), "not reachable: .*receiver uses TLS.*picsou.tls");
  }

  @Test
  void rejectsAPlaintextReceiver() throws Exception {
    receiver1.close();
    receiver1 = ReceiverEndpoint.open(link, 1, Loopback.options(), 0);
    await()
        .atMost(POLL)
        .untilAsserted(
            () -> assertThat(sender.status()).containsPattern("not reachable: .*picsou.tls"));
  }

  private void assertConnects(TlsFiles files) throws Exception {
    try (SenderEndpoint other = SenderEndpoint.open(link, 1, with(files), 0)) {
      Loopback.awaitConnected(other, 2);
    }
  }

  @Test
  void bothEndsTrustAnAuthorityThatIsAddedWhileTheyRun() throws Exception {
    Loopback.awaitConnected(sender, 2);
    TestCertificates added = new TestCertificates(directory, "added");
    TlsFiles foreign = added.of("s", 1);
    Path trusted = certificates.of("s", 1).authorities();
    Files.write(trusted, Files.readAllBytes(foreign.authorities()), StandardOpenOption.APPEND);

    assertConnects(new TlsFiles(foreign.certificate(), foreign.key(), trusted, StoreSettings.NONE));

    TlsFiles renewed = added.of("r", 1);
    TlsFiles own = new TlsFiles(renewed.certificate(), renewed.key(), trusted, StoreSettings.NONE);
    receiver1.close();
    Loopback.awaitConnected(sender, 1);
    receiver1 = ReceiverEndpoint.open(link, 1, with(own), 0);
    Loopback.awaitConnected(sender, 2);
  }

  @Test
  void usesANewCertificateOnlyOnceItsKeyIsReplacedToo() throws Exception {
    TlsFiles own = certificates.of("r", 0);
    receiver0.close();
    receiver0 = ReceiverEndpoint.open(link, 0, with(own), 0);
    TlsFiles next = new TestCertificates(directory, "next").of("r", 0);
    TlsFiles caller = certificates.of("s", 1);
    assertConnects(caller);

    Files.copy(next.certificate(), own.certificate(), StandardCopyOption.REPLACE_EXISTING);
    assertConnects(caller);

    Files.copy(next.key(), own.key(), StandardCopyOption.REPLACE_EXISTING);
    try (SenderEndpoint other = SenderEndpoint.open(link, 1, with(caller), 0)) {
      await()
          .atMost(POLL)
          .untilAsserted(() -> assertThat(other.status()).containsPattern("certification path"));
    }
  }

  private static EndpointOptions withStores(TlsFiles files, String type) throws Exception {
    Map<String, String> settings = TestCertificates.stores(files, type);
    ConfigDef definition = new ConfigDef();
    StoreSettings.define(
        "picsou.",
        (key, kind, value, doc) ->
            definition.define(key, kind, value, ConfigDef.Importance.LOW, doc));
    AbstractConfig config = new AbstractConfig(definition, settings, false);
    return with(new TlsFiles(null, null, null, StoreSettings.of("picsou.", config)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PKCS12", "JKS", "PEM"})
  void replicasWithStoresWorkWithReplicasWithPemFiles(String type) throws Exception {
    sender.close();
    receiver1.close();
    receiver1 = ReceiverEndpoint.open(link, 1, withStores(certificates.of("r", 1), type), 0);
    sender = SenderEndpoint.open(link, 0, withStores(certificates.of("s", 0), type), 0);
    Loopback.awaitConnected(sender, 2);
    assertTheLinkStillWorks();
  }

  @Test
  void aTrustStoreRejectsAReceiverOfAnotherAuthority() throws Exception {
    TlsFiles foreign = new TestCertificates(directory, "another").of("s", 1);
    assertRejected(withStores(foreign, "PKCS12"), "not reachable: .*certification path");
  }
}
