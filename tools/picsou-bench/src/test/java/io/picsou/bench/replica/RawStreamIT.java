package io.picsou.bench.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.local.LocalPorts;
import java.util.Map;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class RawStreamIT {
  private static RolePlan role(ReplicaKind kind, Map<String, String> settings) {
    return new RolePlan(kind, 0, "A", 0, FaultMode.CORRECT, settings, null, null);
  }

  /**
   * In separate processes, either end may start first. The test repeats so that it also runs in a
   * warm JVM.
   */
  @RepeatedTest(2)
  void theSenderMayStartFirst() throws Exception {
    String address = "127.0.0.1:" + LocalPorts.next();
    Map<String, String> settings = Map.of(RawStream.ADDRESS, address, RawStream.ENTRY_BYTES, "100");
    try (Replica sender = RawSender.open(role(ReplicaKind.RAW_SENDER, settings))) {
      Thread.sleep(300); // A sender that connected too early would be refused now.
      try (Replica receiver = RawReceiver.open(role(ReplicaKind.RAW_RECEIVER, settings))) {
        sender.start(System.nanoTime());
        await()
            .untilAsserted(
                () -> {
                  sender.sample();
                  assertThat(receiver.sample().sequence()).isPositive();
                });
      }
    }
  }
}
