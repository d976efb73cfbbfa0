package io.picsou.lab.bench.replica;

import static java.net.InetAddress.getLoopbackAddress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RawStreamIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static RolePlan role(ReplicaKind kind, Map<String, String> settings) {
    return new RolePlan(kind, 0, "A", 0, FaultMode.CORRECT, settings, null, null);
  }

  /** In separate processes, either end may start first. */
  @Test
  void theSenderMayStartFirst() throws Exception {
    int port = LocalPorts.next();
    Map<String, String> settings =
        Map.of(RawStream.ADDRESS, "127.0.0.1:" + port, RawStream.ENTRY_BYTES, "100");
    try (BenchReplica sender = RawSender.open(role(ReplicaKind.RAW_SENDER, settings))) {
      try (ServerSocket notTheReceiver = new ServerSocket(port, 1, getLoopbackAddress())) {
        notTheReceiver.setSoTimeout((int) TIMEOUT.toMillis());
        sender.start(System.nanoTime());
        notTheReceiver.accept().close(); // The sender's first attempt has now failed.
      }
      try (BenchReplica receiver = RawReceiver.open(role(ReplicaKind.RAW_RECEIVER, settings))) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() -> {
              sender.sample();
              assertThat(receiver.sample().sequence()).isPositive();
            });
      }
    }
  }
}
