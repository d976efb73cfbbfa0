package io.picsou.transport;

import static io.picsou.transport.Loopback.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes the configuration of a running link by a rolling restart. */
@Tag("slow")
@Timeout(180)
class RollingRestartIT {
  private static final long ENTRIES = 300_000;

  /** Each restart begins with this many new entries, so that it always interrupts some. */
  private static final long ENTRIES_PER_STEP = 50_000;

  @Test
  void losesNothingWhenBothClustersChangeWhileEntriesFlow() {
    Link before = Loopback.link("roll", 4, 5);
    Link after = new Link("roll", successor(before.sending(), 3), successor(before.receiving(), 5));
    Link old = new Link("roll", before.sending(), firstOf(before.receiving(), 4));
    // During the grace period, restarted replicas wait for the receiver that is added last.
    EndpointOptions options = Loopback.options(Duration.ofSeconds(1));
    try (LinkFixture fixture = new LinkFixture(old, options, ENTRIES, 100, 50)) {
      fixture.commitUpTo(ENTRIES_PER_STEP);
      fixture.startAll().awaitDelivered(0, 1_000);
      fixture.configure(after);
      for (int i = 0; i < 4; i++) {
        fixture.commitUpTo((i + 2) * ENTRIES_PER_STEP);
        fixture.stopReceiver(i);
        fixture.startReceiver(i);
        fixture.stopSender(i);
        if (i < after.sending().size()) {
          fixture.startSender(i);
        }
      }
      fixture.commitUpTo(ENTRIES);
      fixture.startReceiver(4);

      fixture.awaitAllDelivered();
      await().untilAsserted(() -> assertThat(fixture.sender(0).quacked()).isEqualTo(ENTRIES));
    }
  }

  private static Cluster firstOf(Cluster cluster, int size) {
    return new Cluster(
        cluster.id(), 0, cluster.replicas().subList(0, size), Thresholds.crash(size));
  }

  private static Cluster successor(Cluster cluster, int size) {
    List<Replica> replicas = new ArrayList<>(cluster.replicas().subList(0, size));
    return new Cluster(cluster.id(), 1, replicas, Thresholds.crash(size));
  }
}
