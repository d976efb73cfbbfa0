package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.HostPorts;
import io.picsou.common.local.LocalPorts;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.testkit.TcpProxy;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Puts three receivers behind one port. They cannot resolve the public names, so they reach each
 * other only through their local places. The names are in {@code src/test/hosts}.
 */
@Timeout(120)
class OneAddressIT {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final int RECEIVERS = 3;

  private final int firstPort = LocalPorts.range(RECEIVERS);
  private final List<ReceiverEndpoint> receivers = new ArrayList<>();

  @AfterEach
  void closeReceivers() {
    receivers.forEach(ReceiverEndpoint::close);
  }

  @Test
  void anIngressRoutesByTheServerName(@TempDir Path directory) throws Exception {
    TestCertificates certificates = new TestCertificates(directory, "ca");
    for (int i = 0; i < RECEIVERS; i++) {
      startReceiver(i, Loopback.options().withTls(certificates.of("r", i)));
    }
    try (TcpProxy ingress = TcpProxy.routing(this::portByServerName)) {
      List<HostPorts> names =
          IntStream.range(0, RECEIVERS)
              .mapToObj(i -> HostPorts.parse("r" + i + ".b.test:" + ingress.port()))
              .toList();
      assertDelivers(
          link(i -> ""), Loopback.options().withPlaces(names).withTls(certificates.of("s", 0)));
    }
  }

  @Test
  void aLoadBalancerPicksAnyBackend() throws Exception {
    IntStream.range(0, RECEIVERS).forEach(i -> startReceiver(i, Loopback.options()));
    AtomicInteger connections = new AtomicInteger();
    try (TcpProxy balancer =
        TcpProxy.routing(first -> firstPort + connections.getAndIncrement() % RECEIVERS)) {
      assertDelivers(link(i -> ""), behind(balancer));
    }
  }

  @Test
  void aSenderNamesTheRemedyForALoadBalancerWithAffinity() throws IOException {
    IntStream.range(0, RECEIVERS).forEach(i -> startReceiver(i, Loopback.options()));
    try (TcpProxy balancer = TcpProxy.routing(first -> firstPort + 1);
        SenderEndpoint sender = SenderEndpoint.open(link(i -> ""), 0, behind(balancer), 0)) {
      await()
          .atMost(WAIT)
          .untilAsserted(() ->
              assertThat(sender.connectivityProblem())
                  .contains(
                      "too few receivers: 1 of 3",
                      "picsou.receiving.places",
                      "turn off session affinity"));
    }
  }

  private void assertDelivers(Link link, EndpointOptions options) throws InterruptedException {
    try (SenderEndpoint sender = SenderEndpoint.open(link, 0, options, 0)) {
      for (ReceiverEndpoint receiver : receivers) {
        await()
            .atMost(WAIT)
            .untilAsserted(() ->
                assertThat(receiver.metrics().get(0).values()).containsEntry("PeersAway", 0L));
      }
      assertThat(sender.offer(Loopback.run(1, 1, 100), WAIT)).isTrue();
      for (ReceiverEndpoint receiver : receivers) {
        assertThat(receiver.poll(WAIT).last()).isOne();
      }
      await().atMost(WAIT).until(() -> sender.connectivityProblem() == null);
    }
  }

  /** A connection without a known name goes to the port of no receiver, and fails. */
  private int portByServerName(String clientHello) {
    return IntStream.range(0, RECEIVERS)
        .filter(i -> clientHello.contains("r" + i + ".b.test"))
        .map(i -> firstPort + i)
        .findFirst()
        .orElse(0);
  }

  private void startReceiver(int replica, EndpointOptions options) {
    HostPorts local = new HostPorts("127.0.0.1", firstPort, firstPort + RECEIVERS - 1);
    receivers.add(
        ReceiverEndpoint.open(
            link(i -> "r" + i + ".public.invalid:443"),
            replica,
            options.withListen(local.toString()).withLocalPlaces(List.of(local)),
            0));
  }

  private static EndpointOptions behind(TcpProxy balancer) {
    return Loopback.options().withPlaces(List.of(HostPorts.parse("127.0.0.1:" + balancer.port())));
  }

  private static Link link(IntFunction<String> address) {
    Link base = Loopback.link("one-address", 1, RECEIVERS);
    List<Replica> replicas =
        IntStream.range(0, RECEIVERS).mapToObj(i -> new Replica(i, address.apply(i), 1)).toList();
    return new Link(
        base.id(), base.sending(), new Cluster("r", 0, replicas, base.receiving().thresholds()));
  }
}
