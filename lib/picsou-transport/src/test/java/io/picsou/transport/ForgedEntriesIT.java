package io.picsou.transport;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * As many senders as may lie have other entries in their logs; no receiver delivers any of them.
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

  /** What it missed, its peers vouch for, and bring. */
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

  /** Others vouch in its place once receivers have asked them. */
  @Test
  void aSenderIsDownBesides() {
    try (LinkFixture fixture = fixture(7).withForgers(6)) {
      fixture.startAll().awaitDelivered(0, 1_000);
      fixture.stopSender(2);
      fixture.awaitAllDelivered();
    }
  }

  private static LinkFixture fixture(int replicas) {
    Link link = Loopback.link("forged", replicas, replicas);
    Link lying = new Link(link.id(), mayLie(link.sending()), mayLie(link.receiving()));
    return new LinkFixture(lying, Loopback.options(), ENTRIES, 100, 50);
  }

  private static Cluster mayLie(Cluster cluster) {
    return new Cluster(cluster.id(), 0, cluster.replicas(), Thresholds.byzantine(cluster.size()));
  }
}
