package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.common.HostPort;
import io.picsou.common.metrics.MetricGroup;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.testkit.TcpProxy;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the negotiation of compression, and counts the bytes that cross the network. */
@Timeout(60)
class CompressionIT {
  private static final int ENTRIES = 200;
  private static final byte[] PAYLOAD =
      "{\"kind\":\"Pod\"}".repeat(200).getBytes(StandardCharsets.UTF_8);
  private static final Duration WAIT = Duration.ofSeconds(20);

  private final Link link = Loopback.link("zstd", 1, 1);

  /** An end without compression sends the same hello as a release that does not know it. */
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void compressesOnlyIfBothEndsOfferIt(boolean atSender, boolean atReceiver) throws Exception {
    int port = HostPort.parse(link.receiving().replicas().get(0).address()).port();
    try (TcpProxy proxy = TcpProxy.to(port);
        ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options(atReceiver), 0);
        SenderEndpoint sender =
            SenderEndpoint.open(Loopback.via(link, proxy.port()), 0, options(atSender), 0)) {
      transfer(sender, receiver);

      boolean compressed = atSender && atReceiver;
      assertThat(proxy.requestBytes() < ENTRIES * PAYLOAD.length / 5).isEqualTo(compressed);
      for (List<MetricGroup> end : List.of(sender.metrics(), receiver.metrics())) {
        await()
            .until(() ->
                (long) end.get(0).values().get("BytesBeforeCompression")
                    > (long) ENTRIES * PAYLOAD.length);
        Map<String, Object> metrics = end.get(0).values();
        assertThat((double) metrics.get("CompressionRatio") > 5).isEqualTo(compressed);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"true, picsou.max.message.bytes", "false, compression was not negotiated"})
  void anInvalidCompressedBatchEndsOnlyItsConnection(boolean offered, String reason)
      throws Exception {
    try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options(true), 0)) {
      try (ScriptedSender scripted = new ScriptedSender(link, options(offered))) {
        scripted.awaitAdmitted();
        scripted.send(
            Wire.Batch.newBuilder()
                .setExpandedBytes(1 << 30)
                .setZstd(ByteString.copyFromUtf8("x"))
                .build());
        assertThat(scripted.ended)
            .failsWithin(WAIT)
            .withThrowableThat()
            .withMessageContaining(reason);
      }
      await().until(() -> receiver.network().evidence() == 1);
      try (SenderEndpoint sender = SenderEndpoint.open(link, 0, options(true), 0)) {
        transfer(sender, receiver);
      }
    }
  }

  /** A missing directory fails the loading of the library, as one that is mounted noexec does. */
  @Test
  @Tag("slow")
  void aProcessWithoutTheNativeLibrarySaysSoOnceAndSendsPlainBatches(@TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-DZstdTempFolder=" + directory.resolve("missing"),
                "-cp",
                System.getProperty("java.class.path"),
                Transfer.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor()).isZero();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(log))
        .containsOnlyOnce("Links are not compressed")
        .contains("ratio 1.0");
  }

  /** Runs a link with default settings in its own process. */
  static final class Transfer {
    private Transfer() {}

    public static void main(String[] arguments) throws InterruptedException {
      Link link = Loopback.link("fallback", 1, 1);
      try (ReceiverEndpoint receiver = ReceiverEndpoint.open(link, 0, options(true), 0);
          SenderEndpoint sender = SenderEndpoint.open(link, 0, options(true), 0)) {
        transfer(sender, receiver);
        System.out.println("ratio " + receiver.metrics().get(0).values().get("CompressionRatio"));
      }
    }
  }

  private static void transfer(SenderEndpoint sender, ReceiverEndpoint receiver)
      throws InterruptedException {
    for (int sequence = 1; sequence <= ENTRIES; sequence++) {
      assertThat(sender.offer(Frame.of(List.of(Entry.of(sequence, PAYLOAD))), WAIT)).isTrue();
    }
    while (receiver.delivered() < ENTRIES) {
      Frame frame = receiver.poll(WAIT);
      assertThat(frame.entries())
          .allSatisfy(entry -> assertThat(entry.payload()).isEqualTo(PAYLOAD));
      receiver.durable(frame.last());
    }
  }

  private static EndpointOptions options(boolean compression) {
    return Loopback.options().withConnection(Loopback.CONNECTION.withCompression(compression));
  }
}
