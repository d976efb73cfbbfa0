package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.picsou.common.HostPorts;
import io.picsou.common.tls.StoreSettings;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.config.TlsSettings;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs links with {@code picsou.secret} over real sockets. */
@Timeout(60)
class SharedSecretIT {
  private final Link link = Loopback.link("l", 1, 2);

  @TempDir private Path directory;

  private static EndpointOptions with(String secret) {
    return Loopback.options()
        .withTls(new TlsFiles(null, null, null, TlsSettings.readSecret(new Password(secret))));
  }

  private void assertReplicates(EndpointOptions sending, EndpointOptions receiving)
      throws InterruptedException {
    try (ReceiverEndpoint first = ReceiverEndpoint.open(link, 0, receiving, 0);
        ReceiverEndpoint second = ReceiverEndpoint.open(link, 1, receiving, 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, sending, 0)) {
      assertThat(sender.offer(Loopback.run(1, 2, 100), Loopback.WAIT)).isTrue();
      assertThat(first.poll(Loopback.WAIT).last()).isEqualTo(2);
      assertThat(second.poll(Loopback.WAIT).last()).isEqualTo(2);
    }
  }

  private void assertStaysOut(EndpointOptions stranger, String secret) throws InterruptedException {
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, with(secret), 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, stranger, 0)) {
      await()
          .untilAsserted(
              () -> assertThat(sender.status()).contains("TLS has failed", "same picsou.secret"));
      assertThat(receiver.network().connections()).isZero();
    }
  }

  @Test
  void theCommandOfTheRefusalCreatesAWorkingSecret() throws Exception {
    Process shell = new ProcessBuilder("sh", "-c", LinkKeys.CREATE_SECRET).start();
    String secret = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(secret).hasLineCount(1);
    assertReplicates(with(secret), with(secret));
  }

  @Test
  void aSecretDoesNotExpire() throws Exception {
    Instant end = Instant.now().minus(Duration.ofDays(1));
    String secret =
        TestCertificates.secret(
            new CertificateBuilder().notBefore(end.minus(Duration.ofDays(30))).notAfter(end));
    assertReplicates(with(secret), with(secret));
  }

  /** A link moves from files to a secret, one end at a time. */
  @Test
  void aSecretThatNamesTheReplicasAlsoWorksAsAFile() throws Exception {
    CertificateBuilder named = new CertificateBuilder();
    for (String replica : List.of("s/0", "r/0", "r/1")) {
      named.addSanUriName("picsou://" + replica);
    }
    String secret = TestCertificates.secret(named);
    Path file = Files.writeString(directory.resolve("link.pem"), secret);
    assertReplicates(
        Loopback.options().withTls(new TlsFiles(file, file, file, StoreSettings.NONE)),
        with(secret));
  }

  @Test
  void aSenderWithAnotherSecretStaysOut() throws Exception {
    assertStaysOut(with(TestCertificates.secret()), TestCertificates.secret());
  }

  @Test
  void aSenderThatKnowsOnlyTheCertificateStaysOut() throws Exception {
    String secret = TestCertificates.secret();
    Path trusted =
        Files.writeString(
            directory.resolve("public.pem"),
            secret.substring(secret.indexOf("-----BEGIN CERTIFICATE")));
    Path own = Files.writeString(directory.resolve("own.pem"), TestCertificates.secret());
    assertStaysOut(
        Loopback.options().withTls(new TlsFiles(own, own, trusted, StoreSettings.NONE)), secret);
  }

  @Test
  void aSenderThatSearchesForItsReceiverNamesTheAddressAtWhichTlsFails() throws Exception {
    String address = link.receiving().replicas().get(0).address();
    Link searching =
        new Link(
            link.id(),
            link.sending(),
            new Cluster("r", 0, List.of(new Replica(0, "", 1)), new Thresholds(0, 0)));
    EndpointOptions plaintext = Loopback.options().withPlaces(List.of(HostPorts.parse(address)));
    try (ReceiverEndpoint receiver =
            ReceiverEndpoint.open(link, 0, with(TestCertificates.secret()), 0);
        SenderEndpoint sender = SenderEndpoint.open(searching, 0, plaintext, 0)) {
      await()
          .untilAsserted(() ->
              assertThat(sender.status())
                  .contains("not found", "is at " + address, "uses TLS, but this end does not"));
      assertThat(receiver.failure()).isNull();
    }
  }
}
