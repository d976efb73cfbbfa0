package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.HostPort;
import io.picsou.core.cluster.Link;
import io.picsou.core.strategy.Strategy;
import io.picsou.testkit.TcpProxy;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks upper bounds of the rate only, which a busy machine cannot break. */
@Timeout(60)
@Tag("slow")
class BandwidthLimitIT {
  private static final Duration WAIT = Duration.ofSeconds(30);

  @ParameterizedTest
  @EnumSource(names = {"PICSOU", "OST"})
  void allSendersTogetherStayBelowTheLimit(Strategy strategy) {
    long limit = 1_000_000;
    EndpointOptions options = limited(limit).withStrategy(strategy);
    long start = System.nanoTime();
    try (LinkFixture fixture =
        new LinkFixture(Loopback.link("limit", 2, 1), options, 100, 20_000, 1)) {
      fixture.startAll().awaitAllDelivered();

      long received = fixture.receiver(0).network().bytesReceived();
      assertThat((double) received).isLessThan(limit * ((System.nanoTime() - start) / 1e9 + 0.02));
      assertThat((double) fixture.sender(0).metrics().get(0).values().get("ThrottledSeconds"))
          .isPositive();
    }
  }

  /** The entry would take 30 s, so the test ends long before it has arrived. */
  @Test
  void aLargeEntryTricklesThroughTlsAndDoesNotDelayClosing(@TempDir Path directory)
      throws Exception {
    TestCertificates certificates = new TestCertificates(directory, "ca");
    Link link = Loopback.link("trickle", 1, 1);
    EndpointOptions options = limited(32_000);
    int port = HostPort.parse(link.receiving().replicas().get(0).address()).port();
    try (TcpProxy proxy = TcpProxy.to(port);
        ReceiverEndpoint receiver =
            ReceiverEndpoint.open(link, 0, options.withTls(certificates.of("r", 0)), 0)) {
      long start = System.nanoTime();
      try (SenderEndpoint sender =
          SenderEndpoint.open(
              Loopback.via(link, proxy.port()),
              0,
              options.withTls(certificates.of("s", 0)),
              new FakeSender())) {
        assertThat(sender.offer(Loopback.run(1, 1, 1_000_000), WAIT)).isTrue();
        await().atMost(WAIT).until(() -> proxy.requestBytes() > 50_000 && receiver.hasMetSender());
        assertThat((double) proxy.requestBytes())
            .isLessThan(32_000 * ((System.nanoTime() - start) / 1e9 + 0.04));
      }
      long atClose = proxy.requestBytes();
      await().atMost(WAIT).until(() -> receiver.status().contains("disconnected"));
      assertThat(proxy.requestBytes() - atClose).isLessThan(32_000);
    }
  }

  private static EndpointOptions limited(long bytesPerSecond) {
    return Loopback.options()
        .withConnection(Loopback.CONNECTION.withBandwidthLimit(bytesPerSecond));
  }
}
