package io.picsou.transport.grpc;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.Loopback;
import io.picsou.transport.TestCertificates;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.BatchMarshaller;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import io.picsou.transport.handshake.EndpointIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Connects clients that are not replicas to a receiver's port. They must neither flood the log nor
 * lock out peers.
 */
@Timeout(60)
class UnexpectedClientsIT {
  private static final List<String> CALLS =
      List.of(
          "",
          "P",
          "GET /health HTTP/1.1\r\nHost: b\r\n\r\n",
          "POST /health HTTP/1.1\r\nHost: b\r\n\r\n",
          "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nand then something else",
          "\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003 a broken handshake",
          "\u0000\u0000\u0000");

  private final Link link = Loopback.link("l", 1, 1);
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final PrintStream console = System.err;
  private Handler handler;
  @TempDir private Path directory;

  @BeforeEach
  void captureLogs() {
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    handler = new ConsoleHandler();
    Logger.getLogger("").addHandler(handler);
  }

  @AfterEach
  void releaseLogs() {
    Logger.getLogger("").removeHandler(handler);
    System.setErr(console);
  }

  private void call(String payload) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
      socket.setSoTimeout((int) Loopback.WAIT.toMillis());
      OutputStream out = socket.getOutputStream();
      out.write(payload.getBytes(StandardCharsets.ISO_8859_1));
      out.flush();
      socket.shutdownOutput();
      socket.getInputStream().readAllBytes();
    }
  }

  private int port() {
    String address = link.receiving().replicas().get(0).address();
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  private void assertQuiet(EndpointOptions receiving, EndpointOptions sending) throws Exception {
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, receiving, 0)) {
      for (int round = 0; round < 3; round++) {
        for (String payload : CALLS) {
          call(payload);
        }
      }
      try (SenderEndpoint sender = SenderEndpoint.open(link, 0, sending, 0)) {
        Loopback.awaitConnected(sender, 1);
      }
      assertThat(receiver.failure()).isNull();
    }
    assertThat(log.toString(StandardCharsets.UTF_8).lines())
        .filteredOn(line -> !line.contains(" sender 0: ") && !line.contains(" receiver 0 at "))
        .filteredOn(line -> !line.endsWith("link l is not encrypted"))
        .allMatch(line -> line.contains("More such calls are not reported"))
        .hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void aPlaintextPortLogsEachKindOnce() throws Exception {
    assertQuiet(Loopback.options(), Loopback.options());
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("does not speak gRPC");
  }

  @Test
  void aLargeFirstMessageEndsTheConnection() throws Exception {
    Wire.Hello hello = Wire.Hello.newBuilder().setLink("x".repeat(5 << 20)).build();
    assertThat(logAfter(hello)).contains("bytes before a valid hello").hasSizeLessThan(2_000);
  }

  @Test
  void textOfAHelloIsShortenedAndEscaped() throws Exception {
    Wire.Hello hello =
        EndpointIdentity.of(link, Peer.sender(0), Loopback.options()).hello().toBuilder()
            .setLink("x\nERROR forged\n" + "y".repeat(5_000))
            .build();
    assertThat(logAfter(hello))
        .contains("ERROR forged")
        .doesNotContain("\nERROR forged")
        .hasSizeLessThan(2_000);
  }

  private String logAfter(Wire.Hello hello) {
    ManagedChannel channel = GrpcFactory.channel("127.0.0.1:" + port(), Loopback.CONNECTION, null);
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, Loopback.options(), 0)) {
      Wire.Batch first = Wire.Batch.newBuilder().setHello(hello).build();
      ClientCall<Wire.Batch, Wire.Batch> call =
          channel.newCall(BatchMarshaller.EXCHANGE, CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(first);
      await().until(() -> log.toString(StandardCharsets.UTF_8).contains("refused"));
      assertThat(receiver.failure()).isNull();
    } finally {
      channel.shutdownNow();
    }
    return log.toString(StandardCharsets.UTF_8);
  }

  @Test
  void idleConnectionsAreClosedAndKeepNoPeerOut() throws Exception {
    List<Socket> idle = new ArrayList<>();
    EndpointOptions shortTimeout = Loopback.options(Duration.ofSeconds(1));
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, shortTimeout, 0)) {
      for (int i = 0; i < HandshakeLimits.MAX_CONNECTIONS + 50; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), port()));
      }
      try (SenderEndpoint sender = SenderEndpoint.open(link, 0, Loopback.options(), 0)) {
        Loopback.awaitConnected(sender, 1);
        for (Socket each : idle) {
          each.setSoTimeout((int) Loopback.WAIT.toMillis());
          each.getInputStream().readAllBytes(); // returns when the receiver closes the connection
        }
        await().untilAsserted(() -> assertThat(sender.network().connections()).isOne());
      }
      assertThat(receiver.failure()).isNull();
    } finally {
      for (Socket each : idle) {
        each.close();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, 'does not use TLS, but this receiver does', 'the receiver uses TLS, but this end does not'",
    "false, 'uses TLS, but this receiver does not', 'the receiver does not use TLS, but this end does'"
  })
  void bothEndsReportThatOnlyOneUsesTls(boolean atReceiver, String ofReceiver, String ofSender)
      throws Exception {
    EndpointOptions plaintext = Loopback.options();
    EndpointOptions tls = plaintext.withTls(new TestCertificates(directory, "ca").of("r", 0));
    try (ReceiverEndpoint receiver =
            ReceiverEndpoint.open(link, 0, atReceiver ? tls : plaintext, 0);
        SenderEndpoint sender = SenderEndpoint.open(link, 0, atReceiver ? plaintext : tls, 0)) {
      await().untilAsserted(() -> assertThat(sender.status()).contains(ofSender, "picsou.secret"));
      await().until(() -> log.toString(StandardCharsets.UTF_8).contains(ofReceiver));
      assertThat(receiver.failure()).isNull();
    }
  }

  @Test
  void aPortWithTlsIsQuietToo() throws Exception {
    TestCertificates certificates = new TestCertificates(directory, "ca");
    assertQuiet(
        Loopback.options().withTls(certificates.of("r", 0)),
        Loopback.options().withTls(certificates.of("s", 0)));
  }
}
