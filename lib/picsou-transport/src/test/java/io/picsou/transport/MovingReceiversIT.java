package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.HostPorts;
import io.picsou.common.local.LocalPorts;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that receivers without a fixed address are found when Connect moves them between workers.
 */
@Timeout(120)
class MovingReceiversIT {
  private static final int REPLICAS = 3;

  private final HostPorts range = freeRange();
  private final EndpointOptions options =
      Loopback.options()
          .withListen(range.toString())
          .withPlaces(List.of(HostPorts.parse("no-such-host.invalid:7100"), range));

  @Test
  void findsAReceiverOnAnotherPort() throws IOException {
    // The server that takes over the old port never answers, so attempts there must time out.
    EndpointOptions shortTimeout =
        options.withConnection(Loopback.options(Duration.ofSeconds(1)).connection());
    try (LinkFixture fixture = new LinkFixture(link("places"), shortTimeout, 20_000, 100, 100)) {
      fixture.startAll().awaitDelivered(1, 1_000);

      fixture.stopReceiver(1);
      try (ServerSocket other = new ServerSocket(range.first() + 1)) {
        fixture.startReceiver(1);
        assertThat(fixture.receiver(1).port()).isNotEqualTo(other.getLocalPort());
        fixture.awaitAllDelivered();
      }
    }
  }

  /** Senders of older releases know fixed addresses only. */
  @Test
  void eachReceiverPrefersItsOwnPortInAnyStartOrder() {
    try (LinkFixture fixture = new LinkFixture(link("order"), options, 10, 100, 10)) {
      for (int i : new int[] {2, 0, 1}) {
        fixture.startReceiver(i);
        assertThat(fixture.receiver(i).port()).isEqualTo(range.first() + i);
      }
    }
  }

  /** Several links share the same endpoints, as connectors share workers. */
  @Test
  void distinguishesReceiversOfDifferentLinks() {
    try (LinkFixture first = new LinkFixture(link("first"), options, 2_000, 100, 100);
        LinkFixture second = new LinkFixture(link("second"), options, 2_000, 100, 100)) {
      first.startAll();
      second.startAll();
      first.awaitAllDelivered();
      second.awaitAllDelivered();
    }
  }

  @Test
  void reportsAReceiverThatIsNotFound() {
    try (LinkFixture fixture = new LinkFixture(link("nowhere"), options, 10, 100, 10)) {
      fixture.startSender(0);
      await()
          .untilAsserted(() ->
              assertThat(fixture.sender(0).status())
                  .contains(
                      "receiver 2: not found at any address in picsou.receiving.places, which are"
                          + " 127.0.0.1:"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, 'the receiver uses TLS, but this end does not'",
    "false, 'the receiver does not use TLS, but this end does'"
  })
  void namesTlsAtOnlyOneEnd(boolean atReceiver, String cause, @TempDir Path directory)
      throws Exception {
    Link link = link("tls");
    EndpointOptions plaintext = options.withPlaces(List.of(range));
    EndpointOptions tls =
        plaintext.withTls(new TestCertificates(directory, "ca").of(atReceiver ? "r" : "s", 0));
    try (ReceiverEndpoint receiver =
            ReceiverEndpoint.open(link, 0, atReceiver ? tls : plaintext, 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, atReceiver ? plaintext : tls, 0)) {
      String expected =
          ("receiver 0: not found at any address in picsou.receiving.places. If it is at"
                  + " 127.0.0.1:%s, TLS has failed: %s; give both ends the same picsou.secret")
              .formatted(receiver.port(), cause);
      await().untilAsserted(() -> assertThat(sender.status()).contains(expected));
    }
  }

  private static Link link(String id) {
    List<Replica> replicas =
        IntStream.range(0, REPLICAS).mapToObj(i -> new Replica(i, "", 1)).toList();
    Thresholds thresholds = Thresholds.crash(REPLICAS);
    return new Link(
        id, new Cluster("s", 0, replicas, thresholds), new Cluster("r", 0, replicas, thresholds));
  }

  /** Ports for two links and one more. */
  private static HostPorts freeRange() {
    int count = 2 * REPLICAS + 1;
    int first = LocalPorts.range(count);
    return new HostPorts("127.0.0.1", first, first + count - 1);
  }
}
