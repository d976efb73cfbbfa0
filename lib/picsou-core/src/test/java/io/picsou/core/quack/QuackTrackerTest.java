package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.SentLog;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

public class QuackTrackerTest {
  private static QuackTracker tracker(Cluster cluster) {
    Link link = new Link("link", Fixtures.cluster("A", 1), cluster);
    return new SenderState(link, LinkOptions.defaults()).offer(200, 0).quacks;
  }

  @Test
  void needsOneAcknowledgmentMoreThanMayFail() {
    QuackTracker quacks = tracker(cluster(1, 1, 1, 1));

    quacks.onAck(0, ack(10), 0);
    assertThat(quacks.quacked()).isZero();
    quacks.onAck(2, ack(7), 0);

    assertThat(quacks.quacked()).isEqualTo(7);
  }

  @Test
  void countsStakeAndNotReplicas() {
    QuackTracker quacks = tracker(cluster(1, 1, 5));

    quacks.onAck(0, ack(10), 0);
    quacks.onAck(1, ack(10), 0);
    assertThat(quacks.quacked()).isZero();
    quacks.onAck(2, ack(4), 0);

    assertThat(quacks.quacked()).isEqualTo(4);
  }

  @Test
  void countsOnlyWhatIsDurable() {
    QuackTracker quacks = tracker(cluster(1));

    quacks.onAck(0, new Ack(2, 5, new long[] {0b10}), 0);

    assertThat(quacks.quacked()).isEqualTo(2);
    assertThat(quacks.arrived()).isEqualTo(5);
    assertThat(quacks.showsAll(6, 6)).isFalse();
    assertThat(quacks.showsAll(7, 7)).isTrue();
  }

  /** With Byzantine replicas, entries in a φ-list may be forged, and dropped again. */
  @Test
  void countsPhiListsOnlyIfTheyAreTrusted() {
    assertThat(quackedFromMemory(true)).isEqualTo(6);
    assertThat(quackedFromMemory(false)).isEqualTo(4);
  }

  private static long quackedFromMemory(boolean fromLists) {
    SentLog log = new SentLog(LinkOptions.defaults(), 0);
    for (long next = 1; next <= 6; next++) {
      log.append(Frame.of(List.of(Fixtures.entry(next))), 0);
    }
    Cluster cluster = cluster(1, 1, 1);
    ReceiverProgress[] receivers = new ReceiverProgress[cluster.size()];
    Arrays.setAll(receivers, id -> new ReceiverProgress(LinkOptions.defaults(), 0));
    QuackTracker quacks =
        new QuackTracker(cluster, true, fromLists, 0, receivers, log, cluster.quackStake());
    quacks.onAck(0, new Ack(0, 4, new long[] {0b10}), 0);
    quacks.onAck(1, new Ack(0, 3, new long[] {0b110}), 0);
    quacks.onAck(2, new Ack(0, 6, new long[0]), 0);
    return quacks.quacked();
  }

  @Test
  void neverTakesAQuackBackButForgetsWhatACrashLost() {
    QuackTracker quacks = tracker(cluster(1));

    quacks.onAck(0, new Ack(3, 9, new long[] {1L << 5}), 0);
    quacks.onAck(0, new Ack(3, 3, new long[0]), 1);

    assertThat(quacks.quacked()).isEqualTo(3);
    assertThat(quacks.arrived()).isEqualTo(3);
    assertThat(quacks.showsAll(15, 15)).isFalse();
  }

  @Test
  void expectsAnAckFromAReceiverThatLacksWhatAQuorumHas() {
    SenderState view = new SenderState(Fixtures.link(1, 3), LinkOptions.defaults());
    view.has(0, 5, 0);
    view.has(1, 5, 0);

    assertThat(view.receivers[1].isSilent(ReceiverProgress.SILENCE_NANOS)).isFalse();
    assertThat(view.receivers[2].isSilent(ReceiverProgress.SILENCE_NANOS)).isTrue();
  }

  /** Runs of one entry and more, of which the lists show any part. */
  @Property(tries = 100, seed = "1")
  void agreesWithCountingEntryByEntry(@ForAll long seed) {
    Random random = new Random(seed);
    Cluster cluster = cluster(random.ints(1 + random.nextInt(7), 1, 5).toArray());
    boolean fromMemory = random.nextBoolean();
    SentLog log = new SentLog(LinkOptions.defaults(), 0);
    while (log.offered() < 600) {
      long next = log.offered() + 1;
      long last = next + (random.nextBoolean() ? 0 : random.nextInt(5));
      log.append(
          Frame.of(LongStream.rangeClosed(next, last).mapToObj(Fixtures::entry).toList()), 0);
    }
    ReceiverProgress[] receivers = new ReceiverProgress[cluster.size()];
    Arrays.setAll(receivers, id -> new ReceiverProgress(LinkOptions.defaults(), 0));
    QuackTracker quacks =
        new QuackTracker(cluster, fromMemory, true, 0, receivers, log, cluster.quackStake());
    long naive = 0;

    for (int step = 0; step < 40; step++) {
      int receiver = random.nextInt(receivers.length);
      Ack before = receivers[receiver].ack();
      long durable = before.durable() + random.nextInt(8);
      long held = durable + random.nextInt(8);
      quacks.onAck(receiver, new Ack(durable, held, new long[] {random.nextLong()}), step);

      if (!fromMemory) {
        while (stakeOf(cluster, receivers, naive + 1) >= cluster.quackStake()) {
          naive++;
        }
        assertThat(quacks.quacked()).isEqualTo(naive);
      }
      for (long k = quacks.quacked() + 1; k <= quacks.arrived(); k++) {
        assertThat(quacks.showsAll(k, k)).as("entry %s, which has arrived", k).isTrue();
      }
      for (long k = quacks.arrived() + 1; k < 100; k++) {
        assertThat(quacks.showsAll(k, k))
            .as("entry %s", k)
            .isEqualTo(stakeShowing(cluster, receivers, k) >= cluster.quackStake());
      }
      long next = quacks.arrived() + 1;
      long end = log.run(next).frame().last();
      assertThat(LongStream.rangeClosed(next, end))
          .as("the next run %s-%s has not arrived", next, end)
          .anyMatch(k -> stakeShowing(cluster, receivers, k) < cluster.totalStake());
    }
  }

  private static long stakeShowing(Cluster cluster, ReceiverProgress[] receivers, long sequence) {
    return cluster.replicas().stream()
        .filter(replica -> receivers[replica.id()].ack().shows(sequence))
        .mapToLong(Replica::stake)
        .sum();
  }

  private static long stakeOf(Cluster cluster, ReceiverProgress[] receivers, long sequence) {
    return cluster.replicas().stream()
        .filter(replica -> receivers[replica.id()].ack().durable() >= sequence)
        .mapToLong(Replica::stake)
        .sum();
  }

  private static Ack ack(long durable) {
    return new Ack(durable, durable, new long[0]);
  }

  public static Cluster cluster(int... stakes) {
    List<Replica> replicas = new ArrayList<>();
    long total = 0;
    for (int stake : stakes) {
      replicas.add(new Replica(replicas.size(), "", stake));
      total += stake;
    }
    return new Cluster("B", 0, replicas, Thresholds.crash(total));
  }
}
