package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.internal.GrpcUtil;
import io.grpc.netty.NettyServerBuilder;
import io.picsou.common.HostPort;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.transport.codec.BatchMarshaller;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which peers are accepted and which are refused, over real sockets. */
@Timeout(60)
class ConnectionIT {
  private final Link link = Loopback.link("l", 2, 1);
  private final EndpointOptions options = Loopback.options();

  /** For a receiver that gives a connected sender 3 s to answer a challenge. */
  private final EndpointOptions challenging = Loopback.options(Duration.ofSeconds(3));

  private static void awaitStatus(SenderEndpoint sender, String text) {
    await().untilAsserted(() -> assertThat(sender.status()).contains(text));
  }

  @Test
  void refusesAnotherLinkIdAndNamesTheSetting() throws InterruptedException {
    Link other = new Link("m", link.sending(), link.receiving());
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options, 0);
        SenderEndpoint otherLink = SenderEndpoint.open(other, 0, options, 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 1, options, 0)) {
      awaitStatus(
          otherLink, "refused: picsou.link.id differs: sender 0 has m, and the replica at this");
      awaitStatus(sender, ": connected");
      assertThat(otherLink.failure()).isNull();
      await().until(() -> receiver.network().refusals() > 0);
      assertThat(receiver.status()).contains("sender 0: not connected yet");
    }
  }

  @Test
  void settingsThatDifferAreNamed() {
    LinkOptions defaults = LinkOptions.defaults();
    LinkOptions stripe1 =
        new LinkOptions(
            1,
            defaults.stripeBytes(),
            defaults.phi(),
            defaults.acks(),
            defaults.sendWindowBytes(),
            defaults.receiveWindowBytes(),
            defaults.retentionBytes(),
            defaults.ackInterval(),
            defaults.minReorderWindow(),
            defaults.maxReorderWindow());
    Cluster larger = new Cluster("s", 0, List.of(new Replica(0, "", 1)), Thresholds.crash(1));
    Link smaller = new Link("l", larger, link.receiving());
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options, 0);
        SenderEndpoint striped = SenderEndpoint.open(link, 0, options.withLink(stripe1), 0);
        SenderEndpoint smallerCluster = SenderEndpoint.open(smaller, 0, options, 0)) {
      awaitStatus(
          striped, "picsou.stripe differs: " + defaults.stripe() + " at receiver 0, 1 at sender 0");
      awaitStatus(smallerCluster, "picsou.sending.replicas differs: stakes [1, 1] at receiver 0");
      assertThat(receiver.failure()).isNull();
    }
  }

  @Test
  @Tag("slow")
  void aSecondReplicaWithTheSameIdIsRefusedUntilTheFirstIsGone() {
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, challenging, 0)) {
      SenderEndpoint first = SenderEndpoint.open(link, 0, options, 0);
      awaitStatus(first, ": connected");
      try (SenderEndpoint second = SenderEndpoint.open(link, 0, options, 0)) {
        awaitStatus(second, "refused: sender 0 is connected already; give every link its own");
        // Attempts are at least 100 ms apart, so these outlast the timeout of a challenge.
        await().until(() -> receiver.network().refusals() >= 32);
        assertThat(first.status()).as("the first answers every challenge").contains(": connected");
        assertThat(first.network().connections()).isEqualTo(1);
        first.close();
        awaitStatus(second, ": connected");
      }
    }
  }

  @Test
  void replacesAStaleConnectionThatIgnoresPings() {
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, challenging, 0);
        ScriptedSender scripted = new ScriptedSender(link, options)) {
      scripted.awaitAdmitted();
      try (SenderEndpoint sender = SenderEndpoint.open(link, 0, options, 0)) {
        awaitStatus(sender, ": connected");
        await().until(() -> receiver.network().refusals() > 0);
        assertThatThrownBy(() -> scripted.ended.get(Loopback.WAIT.toSeconds(), TimeUnit.SECONDS))
            .cause()
            .isInstanceOfSatisfying(
                StatusRuntimeException.class,
                e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.ABORTED));
      }
    }
  }

  @Test
  void dropsAndCountsACorruptFrameAndKeepsTheStream() throws InterruptedException {
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options, 0);
        ScriptedSender scripted = new ScriptedSender(link, options)) {
      scripted.awaitAdmitted();
      scripted.send(Loopback.run(1, 2, 100), true);
      scripted.send(Loopback.run(1, 2, 100), false);
      assertThat(receiver.poll(Loopback.WAIT).last()).isEqualTo(2);
      await().untilAsserted(() -> assertThat(receiver.network().corrupt()).isEqualTo(1));
      assertThat(receiver.network().evidence()).isEqualTo(1);
      assertThat(scripted.ended).isNotDone();
    }
  }

  @Test
  void refusesAReceiverAtAnotherReceiversAddress() {
    Link pair = Loopback.link("pair", 1, 2);
    List<Replica> replicas = pair.receiving().replicas();
    Cluster swapped =
        new Cluster(
            "r",
            0,
            List.of(
                new Replica(0, replicas.get(1).address(), 1),
                new Replica(1, replicas.get(0).address(), 1)),
            Thresholds.crash(2));
    Link wrong = new Link("pair", pair.sending(), swapped);
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(pair, 1, options, 0);
        SenderEndpoint sender = SenderEndpoint.open(wrong, 0, options, 0)) {
      awaitStatus(sender, "refused: receiver 1 answers there; correct the addresses in picsou");
      assertThat(receiver.failure()).isNull();
    }
  }

  @Test
  void anAddressThatCannotBeBoundIsNamed() {
    try (ReceiverEndpoint first = ReceiverEndpoint.open(link, 0, options, 0)) {
      assertThatThrownBy(() -> ReceiverEndpoint.open(link, 0, options, 0))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining("cannot listen on localhost:" + first.port())
          .hasMessageContaining("picsou.receiving.replicas")
          .hasMessageContaining("picsou.listen");
    }
  }

  /** The server fails each call as gRPC does when a proxy answers in the receiver's place. */
  @ParameterizedTest
  @CsvSource({
    "400, refused",
    "403, refused",
    "413, refused",
    "429, not reachable",
    "502, not reachable"
  })
  void theStatusOfAProxyIsNamed(int status, String state) throws Exception {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(BatchMarshaller.EXCHANGE.getServiceName())
            .addMethod(
                BatchMarshaller.EXCHANGE,
                (call, headers) -> {
                  call.close(GrpcUtil.httpStatusToGrpcStatus(status), new Metadata());
                  return new ServerCall.Listener<>() {};
                })
            .build();
    HostPort address = HostPort.parse(link.receiving().replicas().get(0).address());
    Server proxy =
        NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
            .addService(service)
            .build()
            .start();
    try (SenderEndpoint sender = SenderEndpoint.open(link, 0, options, 0)) {
      awaitStatus(sender, state + ": a proxy has answered with HTTP status " + status);
      assertThat(sender.failure()).isNull();
    } finally {
      proxy.shutdownNow().awaitTermination();
    }
  }
}
