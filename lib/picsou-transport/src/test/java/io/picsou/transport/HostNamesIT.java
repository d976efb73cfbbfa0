package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.picsou.common.local.LocalPorts;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.entry.Frame;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses receivers by the host names in {@code src/test/hosts}. */
@Timeout(180)
class HostNamesIT {
  private static final Duration POLL = Duration.ofSeconds(60);

  private static final EndpointOptions PLAIN = Loopback.options();

  @TempDir private Path directory;

  /**
   * Receivers 0 and 1 have names with underscores, as in Docker Swarm. Receiver 2 has the given
   * address.
   */
  private static Link link(String address2) {
    Link local = Loopback.link("l", 1, 3);
    List<Replica> named = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      int port = URI.create("//" + local.receiving().replicas().get(i).address()).getPort();
      named.add(new Replica(i, "prod_b" + i + ":" + port, 1));
    }
    named.add(new Replica(2, address2, 1));
    Cluster receiving = local.receiving();
    return new Link(
        "l", local.sending(), new Cluster(receiving.id(), 0, named, receiving.thresholds()));
  }

  private static void assertDelivers(Link link, EndpointOptions[] options, String expectedStatus)
      throws InterruptedException {
    try (ReceiverEndpoint receiver0 = ReceiverEndpoint.open(link, 0, options[0], 0);
        ReceiverEndpoint receiver1 = ReceiverEndpoint.open(link, 1, options[1], 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, options[2], 0)) {
      assertThat(sender.offer(Loopback.run(1, 20, 100), POLL)).isTrue();
      for (ReceiverEndpoint receiver : List.of(receiver0, receiver1)) {
        long last = 0;
        while (last < 20) {
          Frame run = receiver.poll(POLL);
          assertThat(run).as(() -> sender.status() + "\n" + receiver.status()).isNotNull();
          last = run.last();
        }
      }
      await()
          .atMost(POLL)
          .untilAsserted(() ->
              assertThat(sender.status())
                  .contains(expectedStatus)
                  .contains("picsou.receiving.replicas"));
      assertThat(sender.failure()).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"no_such_host:1", "http://b/path", "b", "a..b:1"})
  @Tag("slow")
  void oneBadAddressDoesNotAffectTheOtherReceivers(String address2) throws Exception {
    assertDelivers(
        link(address2),
        new EndpointOptions[] {PLAIN, PLAIN, PLAIN},
        "receiver 2 at " + address2 + ": not reachable: ");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"rsa2048", "ecp384", "ed25519"})
  void tlsIgnoresHostNamesAndSupportsEveryKeyType(Algorithm algorithm) throws Exception {
    TestCertificates certificates = new TestCertificates(directory, "ca", algorithm);
    EndpointOptions[] options = {
      PLAIN.withTls(certificates.of("r", 0)),
      PLAIN.withTls(certificates.of("r", 1)),
      PLAIN.withTls(certificates.of("s", 0))
    };
    assertDelivers(link("no_such_host:1"), options, "no address found for host no_such_host");
  }

  /** Java bypasses the proxy for localhost, but not for other names. */
  @Test
  void linksBypassTheJvmProxy() throws Exception {
    System.setProperty("https.proxyHost", "127.0.0.1");
    System.setProperty("https.proxyPort", "1");
    try {
      oneBadAddressDoesNotAffectTheOtherReceivers("no_such_host:1");
    } finally {
      System.clearProperty("https.proxyHost");
      System.clearProperty("https.proxyPort");
    }
  }

  /** This happens when Connect moves the task of a failed worker to another one. */
  @Test
  void findsAReceiverThatMovedToAnotherReceiversHost() throws Exception {
    Link link = link("no_such_host:" + LocalPorts.next());
    try (ReceiverEndpoint moved = ReceiverEndpoint.open(link, 2, PLAIN, 0);
        ReceiverEndpoint other = ReceiverEndpoint.open(link, 0, PLAIN, 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, PLAIN, 0)) {
      assertThat(sender.offer(Loopback.run(1, 20, 100), POLL)).isTrue();
      assertThat(moved.poll(POLL)).as(sender::status).isNotNull();
      await()
          .atMost(POLL)
          .untilAsserted(() -> {
            assertThat(moved.status()).containsPattern("receiver 0 at prod_b0\\S*: connected");
            assertThat(other.status()).contains("receiver 2 at no_such_host:");
          });
    }
  }

  @Test
  void reportsAReceiverThatCannotBindAnyAddress() {
    Link local = Loopback.link("l", 1, 1);
    Cluster lost =
        new Cluster(
            "r", 0, List.of(new Replica(0, "no_such_host:1", 1)), local.receiving().thresholds());
    Link link = new Link("l", local.sending(), lost);
    assertThatThrownBy(() -> ReceiverEndpoint.open(link, 0, PLAIN, 0))
        .hasMessageContaining("cannot listen on no_such_host:1 for receiver 0 of link l: the host")
        .hasMessageContaining("picsou.receiving.replicas");
  }
}
