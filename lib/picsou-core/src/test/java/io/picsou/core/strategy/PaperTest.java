package io.picsou.core.strategy;

import static io.picsou.core.strategy.PicsouLinkTest.assertDelivered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.quack.Backfill;
import io.picsou.core.strategy.ScriptedLink.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Has one scenario for each rule of the paper, in the order of the table in docs/protocol.md. A
 * stripe is one entry, as in the paper. Scenarios wait for many timeouts, so that their exact
 * lengths do not matter.
 */
class PaperTest {
  /** Two of these periods end before the first backfill, which would hide a broken rule. */
  private static final long PERIOD_NANOS = 2 * Backfill.START_DELAY_NANOS;

  private static final Thresholds CRASH = new Thresholds(1, 0);
  private static final Thresholds BYZANTINE = new Thresholds(1, 1);

  /** An entry that a sender has sent to a receiver. */
  private record Copy(long sequence, int sender, int receiver) {}

  /** All messages as their replicas sent them, including those that were lost. */
  private final List<Sent> trace = new ArrayList<>();

  private ScriptedLink link;

  @Test
  void receiversDeliverEachEntryOnce() {
    start(CRASH);
    link.loss = 0.1;
    link.repeat = 0.1;
    transfer(100);

    assertThat(link.lost).isNotEmpty();
    assertDelivered(link, 100);
  }

  @Test
  void thresholdsNeedEnoughStake() {
    Cluster senders = cluster("A", BYZANTINE, 1, 1, 1);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(senders, cluster("B", BYZANTINE, 1, 1, 1)));

    start(senders, cluster("B", BYZANTINE, 1, 1, 1, 1));
    transfer(10);
  }

  @Test
  void aForgedEntryIsNotDelivered() {
    start(BYZANTINE);
    Message forged = new Message.Data(Frame.of(List.of(ScriptedLink.entry(1, 99))), false, 0);
    rewrite(sent -> carries(sent, 1) && sent.from().replica() == 0 ? forged : sent.message());
    transfer(1);

    assertThat(copies()).startsWith(new Copy(1, 0, 0));
    assertDelivered(link, 1);
  }

  @Test
  void sendersDivideTheLog() {
    start(CRASH);
    transferSingly(8);

    assertThat(copies()).extracting(Copy::sender).containsExactly(0, 1, 2, 3, 0, 1, 2, 3);
  }

  @Test
  void aSenderRotatesItsReceivers() {
    start(CRASH);
    transferSingly(16);

    assertThat(copiesFrom(1)).extracting(Copy::receiver).containsExactly(1, 2, 3, 0);
  }

  @Test
  void sharesFollowStakes() {
    start(cluster("A", CRASH, 5, 2, 1), cluster("B", CRASH, 1, 1, 2));
    transferSingly(64);

    assertThat(List.of(0, 1, 2)).map(id -> copiesFrom(id).size()).containsExactly(40, 16, 8);
    assertThat(copies()).filteredOn(copy -> copy.receiver() == 2).hasSize(32);
  }

  @Test
  void aReceiverForwardsToItsPeers() {
    start(CRASH);
    transfer(1);

    assertThat(messages(Message.Forward.class))
        .allMatch(sent -> sent.from().equals(Peer.receiver(0)))
        .extracting(sent -> sent.to().replica())
        .containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void acknowledgmentsAreCumulative() {
    start(CRASH);
    drop(sent -> carries(sent, 3));
    link.commit(5);
    settle();

    List<Sent> acks = messages(Message.Acknowledge.class);
    Ack last = ((Message.Acknowledge) acks.get(acks.size() - 1).message()).ack();
    assertThat(last.held()).isEqualTo(2);
    assertThat(List.of(3L, 4L, 5L, 6L)).filteredOn(last::shows).containsExactly(4L, 5L);
  }

  @Test
  void acknowledgmentsReachEverySender() {
    start(CRASH);
    drop(sent -> sent.message() instanceof Message.Probe);
    transfer(1);

    assertThat(List.of(0, 1, 2, 3)).map(link::quacked).containsOnly(1L);
  }

  @Test
  void aQuackNeedsUPlusOneReceivers() {
    start(CRASH);
    drop(sent -> isAckToSender(sent) && sent.from().replica() >= 1);
    link.commit(1);
    settle();
    assertThat(link.quacked(0)).isZero();

    drop(sent -> isAckToSender(sent) && sent.from().replica() >= 2);
    settle();
    assertThat(link.quacked(0)).isEqualTo(1);
  }

  @Test
  void aResendNeedsRPlusOneComplaints() {
    start(BYZANTINE);
    drop(sent -> carries(sent, 1) || (isAckToSender(sent) && sent.from().replica() >= 1));
    link.commit(1);
    settle();
    assertThat(copies()).hasSize(1);

    drop(sent -> isAckToSender(sent) && sent.from().replica() >= 2);
    settle();
    assertDelivered(link, 1);
  }

  @Test
  void aResendGoesToAnotherReceiver() {
    start(CRASH);
    drop(sent -> carries(sent, 1) && sent.to().replica() == 0);
    transfer(1);

    assertThat(copiesFrom(0)).startsWith(new Copy(1, 0, 0)).anyMatch(copy -> copy.receiver() != 0);
  }

  @Test
  void anotherSenderTakesOver() {
    start(CRASH);
    link.crash(Peer.sender(0));
    transfer(1);

    assertThat(copies()).singleElement().matches(copy -> copy.sender() != 0);
  }

  @Test
  void resendsFollowStakes() {
    start(cluster("A", new Thresholds(4, 0), 4, 2, 6), cluster("B", CRASH, 1, 1, 1));
    link.crash(Peer.sender(0));
    transferSingly(240);

    // Each survivor sends its own share, and a quarter or three quarters of the other 80 entries.
    assertThat(copiesFrom(1)).hasSizeBetween(40 + 15, 40 + 25);
    assertThat(copiesFrom(2)).hasSizeBetween(120 + 55, 120 + 65);
  }

  @Test
  void resendsFindAWorkingPath() {
    start(CRASH);
    drop(sent -> carries(sent, 1) && (sent.from().replica() != 3 || sent.to().replica() == 0));
    transfer(1);

    assertDelivered(link, 1);
  }

  @Test
  void lossesAreRepairedInParallel() {
    start(CRASH);
    drop(sent -> carries(sent, 1) || (carries(sent, 3) && sent.to().replica() == 2));
    link.commit(4);
    settle();

    assertThat(link.quacked(0)).isZero();
    assertThat(copies()).anyMatch(copy -> copy.sequence() == 3 && copy.receiver() != 2);
    assertThat(copies()).filteredOn(copy -> copy.sequence() % 2 == 0).hasSize(2);
  }

  @Test
  void onlyAQuackFreesTheSendWindow() {
    start(CRASH);
    link.runLength = 1;
    link.payloadBytes = sequence -> (int) link.options.sendWindowBytes();
    drop(PaperTest::isAckToSender);
    link.commit(2);
    settle();
    assertDelivered(link, 1);

    drop(sent -> false);
    settle();
    assertDelivered(link, 2);
  }

  @Test
  void aQuackedEntryIsFetchedFromPeers() {
    start(CRASH);
    Peer lagging = Peer.receiver(3);
    // Until it asks its peers, it hears nothing but the senders' QUACKs.
    drop(sent ->
        sent.to().equals(lagging)
            && !(sent.message() instanceof Message.Probe)
            && (carries(sent, 1) || messages(Message.Fetch.class).isEmpty()));
    transfer(1);

    assertThat(messages(Message.Fetch.class)).extracting(Sent::from).containsOnly(lagging);
    assertDelivered(link, 1);
  }

  @Test
  void aNewEpochResendsWhatIsNotQuacked() {
    start(CRASH);
    transfer(2);
    drop(PaperTest::isAckToSender);
    link.commit(2);
    settle();
    trace.clear();

    Cluster receivers = new Cluster("B", 1, link.link.receiving().replicas(), CRASH);
    Link next = new Link("link", link.link.sending(), receivers);
    for (int id = 0; id < 4; id++) {
      link.reconfigure(Peer.receiver(id), next);
      link.reconfigure(Peer.sender(id), next);
    }
    settle();

    assertThat(copies()).extracting(Copy::sequence).containsExactlyInAnyOrder(3L, 4L);
    assertDelivered(link, 4);
  }

  /** Starts four senders and four receivers with equal stakes. */
  private void start(Thresholds thresholds) {
    start(cluster("A", thresholds, 1, 1, 1, 1), cluster("B", thresholds, 1, 1, 1, 1));
  }

  private void start(Cluster senders, Cluster receivers) {
    link =
        new ScriptedLink(
            Strategy.PICSOU,
            1,
            new Link("link", senders, receivers),
            PicsouLinkTest.options(1, 256));
    rewrite(Sent::message);
    link.startAll();
  }

  private static Cluster cluster(String id, Thresholds thresholds, long... stakes) {
    List<Replica> replicas =
        IntStream.range(0, stakes.length).mapToObj(i -> new Replica(i, "", stakes[i])).toList();
    return new Cluster(id, 0, replicas, thresholds);
  }

  private void drop(Predicate<Sent> lost) {
    rewrite(sent -> lost.test(sent) ? null : sent.message());
  }

  private void rewrite(Function<Sent, Message> fault) {
    link.interceptor =
        sent -> {
          trace.add(sent);
          return fault.apply(sent);
        };
  }

  private void transfer(int entries) {
    link.commit(entries);
    assertThat(link.run(2 * PERIOD_NANOS, link::complete)).as(link::toString).isTrue();
  }

  /** Transfers one entry at a time, so that every path has room. */
  private void transferSingly(int entries) {
    for (int i = 0; i < entries; i++) {
      transfer(1);
    }
  }

  private void settle() {
    link.run(PERIOD_NANOS, () -> false);
  }

  private List<Sent> messages(Class<? extends Message> type) {
    return trace.stream().filter(sent -> type.isInstance(sent.message())).toList();
  }

  private List<Copy> copies() {
    List<Copy> copies = new ArrayList<>();
    for (Sent sent : messages(Message.Data.class)) {
      Frame frame = ((Message.Data) sent.message()).frame();
      for (long sequence = frame.first(); sequence <= frame.last(); sequence++) {
        copies.add(new Copy(sequence, sent.from().replica(), sent.to().replica()));
      }
    }
    return copies;
  }

  private List<Copy> copiesFrom(int sender) {
    return copies().stream().filter(copy -> copy.sender() == sender).toList();
  }

  /** Returns whether a message carries this entry between the clusters. */
  private static boolean carries(Sent sent, long sequence) {
    return sent.message() instanceof Message.Data data
        && data.frame().first() <= sequence
        && sequence <= data.frame().last();
  }

  private static boolean isAckToSender(Sent sent) {
    return sent.message() instanceof Message.Acknowledge && sent.to().side() == Side.SENDING;
  }
}
