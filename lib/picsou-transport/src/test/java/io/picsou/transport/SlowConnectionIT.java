package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.HostPort;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.testkit.TcpProxy;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a receiver tells a slow connection from a dead one. */
@Timeout(60)
@Tag("slow")
class SlowConnectionIT {
  private final Link link = Loopback.link("slow", 1, 1);
  private final int port = HostPort.parse(link.receiving().replicas().get(0).address()).port();
  private final Queue<Object> arriving = new ConcurrentLinkedQueue<>();

  /** The receiver closes a connection after 3 s of silence. */
  private final EndpointOptions options =
      Loopback.options()
          .withConnection(
              new ConnectionOptions(
                  Loopback.WAIT,
                  Duration.ofSeconds(1),
                  Duration.ofSeconds(2),
                  Duration.ofMillis(20),
                  Duration.ofMillis(200),
                  1 << 20,
                  ConnectionOptions.MIN_MESSAGE_BYTES,
                  /* compression= */ true,
                  0));

  @Test
  void aLargeEntryIsReportedAsArrivingAndOnlyADeadConnectionIsClosed() throws Exception {
    try (TcpProxy network = TcpProxy.to(port);
        ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options, observedCore(link, 0));
        SenderEndpoint sender =
            SenderEndpoint.open(Loopback.via(link, network.port()), 0, options, new FakeSender())) {
      await().until(receiver::hasMetSender);
      assertThat(arriving).isEmpty();

      network.limitRequests(100_000);
      assertThat(sender.offer(Loopback.run(1, 1, 400_000), Duration.ofSeconds(10))).isTrue();
      assertThat(receiver.poll(Duration.ofSeconds(40)).last()).isOne();
      assertThat(arriving).hasSizeGreaterThan(1).containsOnly(Peer.sender(0));
      assertThat(receiver.network().connections()).isOne();

      network.setBlocked(true);
      await()
          .atMost(Duration.ofSeconds(12))
          .until(() -> receiver.status().contains("disconnected"));
    }
  }

  /** Two receivers share one connection, so one of them reads from a connection that it dialed. */
  @Test
  void aLargeForwardIsReportedAsArrivingAtBothEndsOfAConnection() throws Exception {
    Link two = Loopback.link("two", 1, 2);
    try (ReceiverEndpoint first = ReceiverEndpoint.open(two, 0, options, observedCore(two, 0));
        ReceiverEndpoint second = ReceiverEndpoint.open(two, 1, options, observedCore(two, 1));
        SenderEndpoint sender = SenderEndpoint.open(two, 0, options, 0)) {
      await().until(() -> first.network().connections() + second.network().connections() == 4);
      Loopback.awaitConnected(sender, 2);

      // An entry exceeds the flow control window, so it cannot arrive in one read.
      for (int sequence = 1; sequence <= 6; sequence++) {
        assertThat(sender.offer(Loopback.run(sequence, sequence, 2_000_000), Loopback.WAIT))
            .isTrue();
      }

      await()
          .untilAsserted(() -> assertThat(arriving).contains(Peer.receiver(0), Peer.receiver(1)));
    }
  }

  private ReceiverProtocol observedCore(Link link, int replica) {
    ReceiverProtocol core = options.strategy().receiver(link, replica, options.link(), 0);
    return (ReceiverProtocol)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReceiverProtocol.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("arriving")) {
                arriving.add(arguments[0]);
              }
              return method.invoke(core, arguments);
            });
  }
}
