package io.picsou.transport;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Byzantine senders, as many as r allows, have forged entries in their logs. No receiver may
 * deliver one.
 */
@Tag("slow")
@Timeout(180)
class ForgedEntriesIT {
  private static final long ENTRIES = 200_000;

  @Test
  void oneOfFourSendersForges() {
    try (LinkFixture fixture = fixture(4).withForgers(3)) {
      fixture.startAll().awaitAllDelivered();
    }
  }

  /** The other receivers supply and vouch for the entries that the restarted one missed. */
  @Test
  void twoOfSevenSendersForgeAndAReceiverComesBack() {
    try (LinkFixture fixture = fixture(7).withForgers(0, 4)) {
      fixture.startAll().awaitDelivered(1, 1_000);
      fixture.stopReceiver(1);
      fixture.awaitDelivered(0, ENTRIES / 2);
      fixture.startReceiver(1);
      fixture.awaitAllDelivered();
    }
  }

  /** Other senders vouch instead of the stopped one, once receivers ask them to. */
  @Test
  void oneSenderForgesAndAnotherIsDown() {
    try (LinkFixture fixture = fixture(7).withForgers(6)) {
      fixture.startAll().awaitDelivered(0, 1_000);
      fixture.stopSender(2);
      fixture.awaitAllDelivered();
    }
  }

  private static LinkFixture fixture(int replicas) {
    Link link = Loopback.link("forged", replicas, replicas);
    Link tolerant = new Link(link.id(), byzantine(link.sending()), byzantine(link.receiving()));
    return new LinkFixture(tolerant, Loopback.options(), ENTRIES, 100, 50);
  }

  private static Cluster byzantine(Cluster cluster) {
    return new Cluster(cluster.id(), 0, cluster.replicas(), Thresholds.byzantine(cluster.size()));
  }
}
