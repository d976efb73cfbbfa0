package io.picsou.core.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/** Tests the guarantees and recovery times of Picsou on a whole link in virtual time. */
@Tag("slow")
@Tag("ci")
class PicsouLinkTest {
  private static final long SECOND = 1_000 * ScriptedLink.MILLIS;

  @Property(tries = 60, seed = "1")
  void sendsEachEntryAcrossOnceWhenNothingFails(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 7) int senders,
      @ForAll @IntRange(min = 1, max = 7) int receivers,
      @ForAll @IntRange(min = 1, max = 40) int stripe) {
    ScriptedLink link = link(seed, senders, receivers, options(stripe, 256));
    link.commit(5_000);
    link.startAll();

    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();

    link.collectAll();
    assertThat(link.sent).isEqualTo(5_000);
    assertThat(link.resent).isZero();
    assertThat(link.forwarded).isEqualTo(5_000L * (receivers - 1));
    assertDelivered(link, 5_000);
  }

  @Property(tries = 60, seed = "1")
  void resendsNothingForSendersThatStartWithinTwoTimeouts(
      @ForAll long seed, @ForAll @IntRange(min = 2, max = 6) int senders) {
    ScriptedLink link = link(seed, senders, 4, withTimeout(options(4, 256), 175));
    Random random = new Random(seed);
    link.commit(3_000);
    link.startReceivers();
    for (int sender = 0; sender < senders; sender++) {
      Peer peer = Peer.sender(sender);
      link.at(random.nextLong(350) * ScriptedLink.MILLIS, () -> link.restart(peer));
    }
    link.run(350 * ScriptedLink.MILLIS, () -> false);

    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();

    link.collectAll();
    assertThat(link.resent).as(link::toString).isZero();
    assertThat(link.sent).isEqualTo(3_000);
    assertDelivered(link, 3_000);
  }

  @Property(tries = 60, seed = "1")
  void deliversEverythingInOrderOverALossyNetwork(
      @ForAll long seed,
      @ForAll @IntRange(min = 2, max = 7) int senders,
      @ForAll @IntRange(min = 2, max = 7) int receivers,
      @ForAll @IntRange(min = 0, max = 300) int phi) {
    ScriptedLink link = link(seed, senders, receivers, options(4, phi));
    link.loss = 0.1;
    link.repeat = 0.05;
    link.commit(phi < 8 ? 300 : 2_000);
    link.startAll();

    assertThat(link.run(600 * SECOND, link::complete)).as(link::toString).isTrue();

    assertDelivered(link, phi < 8 ? 300 : 2_000);
  }

  @Property(tries = 60, seed = "1")
  void survivesCrashedReplicasOnBothSides(
      @ForAll long seed, @ForAll @IntRange(min = 3, max = 9) int replicas) {
    ScriptedLink link = link(seed, replicas, replicas, options(4, 256));
    Random random = new Random(seed);
    link.commit(2_000);
    link.startAll();
    for (int i = 0; i < (replicas - 1) / 2; i++) {
      int sender = (i + Math.abs((int) (seed % replicas))) % replicas;
      int receiver = i;
      link.at(random.nextLong(20) * ScriptedLink.MILLIS, () -> link.crash(Peer.sender(sender)));
      link.at(random.nextLong(20) * ScriptedLink.MILLIS, () -> link.crash(Peer.receiver(receiver)));
    }
    link.at(30 * ScriptedLink.MILLIS, () -> link.commit(2_000));

    link.run(40 * ScriptedLink.MILLIS, () -> false);
    assertThat(link.run(600 * SECOND, link::complete)).as(link::toString).isTrue();

    assertThat(link.durable(replicas - 1)).isEqualTo(4_000);
    assertDelivered(link, 4_000, (replicas - 1) / 2);
  }

  @Property(tries = 60, seed = "1")
  void continuesAfterEveryReplicaWasKilledAndRestarted(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 5) int replicas) {
    ScriptedLink link = link(seed, replicas, replicas, options(4, 256));
    Random random = new Random(seed);
    link.commit(3_000);
    link.startAll();
    boolean together = random.nextBoolean();
    for (int i = 0; i < replicas; i++) {
      long at = (5 + (together ? 0 : random.nextLong(50))) * ScriptedLink.MILLIS;
      bounce(link, Peer.receiver(i), at);
      bounce(link, Peer.sender(i), random.nextLong(60) * ScriptedLink.MILLIS);
    }
    link.at(80 * ScriptedLink.MILLIS, () -> link.commit(500));

    link.run(100 * ScriptedLink.MILLIS, () -> false);
    assertThat(link.run(600 * SECOND, link::complete)).as(link::toString).isTrue();

    assertDelivered(link, 3_500);
  }

  @Property(tries = 5, seed = "1")
  void waitsForASenderThatPausesForLessThanTwoTimeouts(@ForAll long seed) {
    ScriptedLink link = link(seed, 4, 4, withTimeout(options(4, 256, 1 << 20), 150));
    link.startAll();
    link.commit(1_000);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();

    pauseAgainAndAgain(link, 40);

    // Its share is 4,000 entries. This network reorders messages, so a few of them can look lost.
    assertThat(link.resentByLiving()).as(link::toString).isLessThan(80);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
  }

  @Property(tries = 5, seed = "1")
  void senderThatPausesForLongerCostsAboutItsShare(@ForAll long seed) {
    ScriptedLink link = link(seed, 4, 4, options(4, 256, 1 << 20));
    link.startAll();

    pauseAgainAndAgain(link, 40);

    assertThat(link.resentByLiving()).as(link::toString).isBetween(3_400L, 4_600L);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
  }

  private static void pauseAgainAndAgain(ScriptedLink link, int times) {
    for (int round = 0; round < times; round++) {
      link.pause(Peer.sender(2), 300 * ScriptedLink.MILLIS);
      for (int i = 0; i < 20; i++) {
        link.at(20L * i * ScriptedLink.MILLIS, () -> link.commit(20));
      }
      link.run(600 * ScriptedLink.MILLIS, () -> false);
    }
  }

  /** A dead sender must cost only the resends of its share, and not one timeout per window. */
  @Property(tries = 5, seed = "1")
  void keepsItsThroughputWithDeadReplicas(@ForAll long seed) {
    LinkOptions options = options(4, 256, 1 << 20);
    ScriptedLink link = link(seed, 4, 4, options);
    link.startAll();
    link.commit(2_000);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
    link.crash(Peer.sender(2));
    link.crash(Peer.receiver(1));
    for (int i = 0; i < 100; i++) {
      link.at(10L * i * ScriptedLink.MILLIS, () -> link.commit(400));
    }
    link.run(SECOND, () -> false);

    assertThat(link.run(20 * SECOND, link::complete)).as(link::toString).isTrue();
  }

  /**
   * Long stripes of small entries leave long gaps, and the default φ-list must cover many of them.
   * The last stripe has a live sender, because a loss at the end of the log waits for a timeout.
   */
  @Property(tries = 2, seed = "1")
  void keepsItsThroughputWithDeadReplicasAtDefaultOptions(@ForAll long seed) {
    ScriptedLink link = link(seed, 4, 4, LinkOptions.defaults());
    link.payloadBytes = sequence -> 100;
    link.runLength = 2_000;
    link.startAll();
    link.commit(21_000);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
    link.crash(Peer.sender(2));
    link.crash(Peer.receiver(1));
    for (int i = 0; i < 100; i++) {
      link.at(10L * i * ScriptedLink.MILLIS, () -> link.commit(2_000));
    }
    link.run(SECOND, () -> false);

    assertThat(link.run(2 * SECOND, link::complete)).as(link::toString).isTrue();
  }

  /** If one large entry fills a small window, no later entry reveals its loss. */
  @Property(tries = 20, seed = "1")
  void keepsItsThroughputWithDeadReplicasAndEntriesOfAllSizes(@ForAll long seed) {
    ScriptedLink link = link(seed, 4, 4, LinkOptions.defaults());
    link.payloadBytes = sequence -> sequence % 1_000 < 999 ? 200 : 1_000_000;
    link.runLength = 100;
    link.startAll();
    link.commit(1_000);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
    link.crash(Peer.sender(2));
    link.crash(Peer.receiver(1));
    link.commit(50_000);

    assertThat(link.run(15 * SECOND, link::complete)).as(link::toString).isTrue();
  }

  /** Entries that a dead replica should have sent or forwarded arrive as quickly as the others. */
  @Property(tries = 20, seed = "1")
  void doesNotWaitForReplicasThatAreKnownToBeDead(@ForAll long seed) {
    ScriptedLink link = linkWithDeadReplicas(seed);
    long shortest = link.options.minReorderWindow().toNanos();

    for (int i = 0; i < 20; i++) {
      link.commit(1_600);
      long end = link.durable(0) + 1_600;
      link.run(shortest, () -> false);
      assertThat(new long[] {link.durable(0), link.durable(2), link.durable(3)})
          .as(link::toString)
          .containsOnly(end);
      // Acknowledgments are delayed at this low rate.
      assertThat(link.run(SECOND, link::complete)).as(link::toString).isTrue();
    }
  }

  @Property(tries = 8, seed = "1")
  void sendsNothingToDeadReplicas(@ForAll long seed) {
    ScriptedLink link = linkWithDeadReplicas(seed);
    link.commit(60_000); // more than a dead receiver's window
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
    link.run(2 * SECOND, () -> false);
    link.countAgain();
    long sent = link.sent - link.resent;
    long forwarded = link.forwarded;
    link.commit(1_600);
    assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();

    link.countAgain();
    long first = link.sent - link.resent - sent;
    assertThat(first).as("the shares of the three living senders").isEqualTo(1_200);
    assertThat(link.forwarded - forwarded).as("to two living peers").isEqualTo(2 * 1_600);
  }

  @Property(tries = 8, seed = "1")
  void usesReplicasAgainAfterTheyRestart(@ForAll long seed) {
    ScriptedLink link = linkWithDeadReplicas(seed);
    link.restart(Peer.sender(2));
    link.restart(Peer.receiver(1));
    long before = 0;
    for (int i = 0; i < 3; i++) {
      // A bypass that the outage has caused ends by a timer.
      link.run(i * 16L * SECOND, () -> false);
      before = link.resentByLiving();
      link.commit(20_000);
      assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
    }

    assertThat(link.resentByLiving() - before).as("all paths work").isZero();
  }

  /** Returns a link whose live replicas have detected the dead ones. */
  private static ScriptedLink linkWithDeadReplicas(long seed) {
    ScriptedLink link = link(seed, 4, 4, options(4, 256, 1 << 20, 1 << 20));
    link.startAll();
    link.crash(Peer.sender(2));
    link.crash(Peer.receiver(1));
    // Detection needs time as well as traffic.
    for (int i = 0; i < 20; i++) {
      link.commit(1_000);
      assertThat(link.run(60 * SECOND, link::complete)).as(link::toString).isTrue();
      link.run(SECOND / 10, () -> false);
    }
    return link;
  }

  static void bounce(ScriptedLink link, Peer peer, long at) {
    link.at(at, () -> link.crash(peer));
    link.at(at + 10 * ScriptedLink.MILLIS, () -> link.restart(peer));
  }

  static void assertDelivered(ScriptedLink link, long entries) {
    assertDelivered(link, entries, 0);
  }

  static void assertDelivered(ScriptedLink link, long entries, int fromReceiver) {
    for (int receiver = fromReceiver; receiver < link.deliveredBy.size(); receiver++) {
      long next = 1;
      for (Frame run : link.deliveredBy.get(receiver)) {
        for (Entry entry : run.entries()) {
          assertThat(entry.sequence()).isEqualTo(next);
          assertThat(entry.payload()).isEqualTo(link.entry(next).payload());
          next++;
        }
      }
      assertThat(next - 1).as("delivered by receiver %s", receiver).isEqualTo(entries);
    }
  }

  private static ScriptedLink link(long seed, int senders, int receivers, LinkOptions options) {
    return new ScriptedLink(
        Strategy.PICSOU,
        seed,
        new Link("link", cluster("A", senders), cluster("B", receivers)),
        options);
  }

  static Cluster cluster(String id, int size) {
    List<Replica> replicas = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      replicas.add(new Replica(i, "", 1));
    }
    return new Cluster(id, 0, replicas, Thresholds.crash(size));
  }

  static LinkOptions options(int stripe, int phi) {
    return options(stripe, phi, 16 << 10);
  }

  static LinkOptions options(int stripe, int phi, long windowBytes) {
    return options(stripe, phi, windowBytes, 8 << 10);
  }

  private static LinkOptions options(int stripe, int phi, long windowBytes, long retentionBytes) {
    return new LinkOptions(
        stripe,
        64 << 10,
        phi,
        LinkOptions.Acks.DURABLE,
        windowBytes,
        2 * windowBytes,
        retentionBytes,
        Duration.ofMillis(2),
        Duration.ofMillis(20),
        Duration.ofSeconds(5));
  }

  private static LinkOptions withTimeout(LinkOptions options, long millis) {
    return new LinkOptions(
        options.stripe(),
        options.stripeBytes(),
        options.phi(),
        options.acks(),
        options.sendWindowBytes(),
        options.receiveWindowBytes(),
        options.retentionBytes(),
        options.ackInterval(),
        Duration.ofMillis(millis),
        options.maxReorderWindow());
  }
}
