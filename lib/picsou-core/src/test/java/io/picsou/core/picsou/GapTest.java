package io.picsou.core.picsou;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Protocol;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests logs with gaps in their sequence numbers, which occur when a source has lost its position.
 */
class GapTest {
  private static final Epochs EPOCHS = new Epochs(0, 0);
  private static final long START = 1_766_000_000_000_000L;
  private static final long SECOND = 1_000_000_000;

  private final PicsouSender sender =
      new PicsouSender(Fixtures.link(1, 3), 0, Fixtures.options(1, 64), 0);
  private final PicsouReceiver receiver =
      new PicsouReceiver(Fixtures.link(2, 2), 0, Fixtures.options(1, 64), 0);

  @Test
  void aSenderWaitsAtAGapUntilTheQuackPassesIt() {
    assertThat(sender.offer(run(1), 0)).isTrue();
    has(0, 1, 0);
    has(1, 1, 0);
    assertThat(sender.offer(run(START), 1)).isFalse();
    has(0, START - 1, 2);
    assertThat(sender.offer(run(START), 3)).as("with one receiver").isFalse();
    has(1, START - 1, 4);

    assertThat(sender.offer(run(START), 5)).isTrue();
    assertThat(sender.quacked()).isEqualTo(START - 1);
    assertThat(sender.offer(run(START + 1), 6)).isTrue();
    assertThat(messages(sender, Message.Data.class))
        .extracting(data -> data.frame().first())
        .contains(START, START + 1);
    assertThat(sender.pollEvidence()).isNull();
  }

  @Test
  void aSenderReportsWhereToResume() {
    sender.offer(run(1), 0);
    sender.offer(run(START), 0);
    messages(sender, Message.class);
    has(2, 1, 1);

    assertThat(messages(sender, Message.Probe.class))
        .singleElement()
        .satisfies(probe -> {
          assertThat(probe.unavailable()).isEqualTo(2);
          assertThat(probe.snapshotStarts()).containsExactly(START);
        });
    has(2, 1, 2);
    assertThat(messages(sender, Message.Probe.class)).as("at once again").isEmpty();
  }

  /**
   * Each sender may be waiting before a different snapshot start, and receivers need one that
   * several senders list.
   */
  @Test
  void byzantineLinksSearchTheLogForSnapshotStarts() {
    Thresholds byzantine = new Thresholds(1, 1);
    Link link =
        new Link("link", Fixtures.cluster("A", 4, byzantine), Fixtures.cluster("B", 4, byzantine));
    PicsouSender one = new PicsouSender(link, 0, Fixtures.options(1, 64), 0);
    one.offer(run(START), 0);
    for (int seconds = 0; seconds < 4; seconds++) {
      assertThat(one.historyWanted()).isZero();
      one.handle(has(2, 10), seconds * SECOND);
    }
    assertThat(one.historyWanted()).isEqualTo(11);

    one.historyGone(11, new long[] {START, START + 9}, 4 * SECOND);
    one.handle(has(2, 10), 4 * SECOND);
    assertThat(messages(one, Message.Probe.class))
        .last()
        .satisfies(probe -> assertThat(probe.snapshotStarts()).containsExactly(START, START + 9));
    assertThat(one.historyWanted()).isZero();
  }

  @Test
  void anEntryThatIsWrittenAgainIsNoLongerReportedAsUnavailable() {
    PicsouSender one = new PicsouSender(Fixtures.link(1, 3), 0, Fixtures.options(1, 64), 100);
    assertThat(wantedBy(one, 0)).isEqualTo(11);
    one.historyGone(11, new long[0], 0);
    assertThat(wantedBy(one, 20)).isZero();

    one.history(run(11), 40 * SECOND);
    assertThat(wantedBy(one, 40)).isPositive();
  }

  /** The snapshot that a source writes for them may lie beyond the sender's full window. */
  @Test
  void aStartIsSearchedForAsLongAsAllReceiversWait() {
    PicsouSender one = new PicsouSender(Fixtures.link(1, 3), 0, Fixtures.options(1, 64), 100);
    for (long next = 101; one.offer(run(next), 0); next++) {}
    assertThat(wantedBy(one, 0)).isEqualTo(11);
    one.historyGone(11, new long[0], 0);
    assertThat(wantedBy(one, 20)).isEqualTo(11);

    one.historyGone(11, new long[] {START}, 0);
    assertThat(wantedBy(one, 40)).isZero();
  }

  /**
   * Returns what the sender requests from history after a receiver has lacked an entry for some
   * time.
   */
  private static long wantedBy(PicsouSender one, long fromSecond) {
    for (long second = fromSecond; second < fromSecond + 20; second++) {
      one.handle(has(2, 10), second * SECOND);
    }
    return one.historyWanted();
  }

  @Test
  void aGapIsRefusedUnlessASnapshotStartFollows() {
    Frame run = Frame.of(List.of(Fixtures.entry(3)));

    assertThatThrownBy(() -> sender.offer(run, 0)).hasMessageContaining("where entry 1 belongs");
  }

  @Test
  void aReceiverResumesAtTheSnapshotStart() {
    receiver.tick(0);
    data(1, 0);
    data(START + 1, 0);
    assertThat(receiver.deliver().first()).isEqualTo(1);
    receiver.durable(1, 0);
    gone(0, 2, 0);
    receiver.tick(100 * SECOND);
    assertThat(receiver.delivered()).as("on one sender's word").isEqualTo(1);
    gone(1, 2, 100 * SECOND);
    receiver.tick(200 * SECOND);

    assertThat(receiver.delivered()).isEqualTo(START - 1);
    data(START, 200 * SECOND);
    assertThat(receiver.deliver().first()).isEqualTo(START);
    assertThat(receiver.deliver().first()).as("what came before").isEqualTo(START + 1);
  }

  /** Senders that still have the entry may wait for receivers that lack older ones. */
  @Test
  void aReceiverAheadOfTheQuackWaitsTwiceAsLong() {
    receiver.tick(0);
    data(1, 0);
    data(2, 0);
    while (receiver.deliver() != null) {
      receiver.durable(receiver.delivered(), 0);
    }
    gone(0, 3, 0);
    gone(1, 3, 0);
    receiver.tick(SkipRule.MIN_WAIT_NANOS);
    assertThat(receiver.delivered()).isEqualTo(2);
    receiver.tick(2 * SkipRule.MIN_WAIT_NANOS);

    assertThat(receiver.delivered()).isEqualTo(START - 1);
  }

  @Test
  void entriesThatWaitForDeliveryAreNotSkipped() {
    receiver.tick(0);
    data(1, 0);
    gone(0, 2, 0);
    gone(1, 2, 0);
    receiver.tick(100 * SECOND);

    assertThat(receiver.deliver().first()).isEqualTo(1);
    assertThat(receiver.delivered()).isEqualTo(1);
    receiver.durable(1, 100 * SECOND);
    assertThat(receiver.delivered()).isEqualTo(START - 1);
  }

  private static Frame run(long sequence) {
    boolean start = sequence == START;
    List<Header> headers = start ? List.of(new Header(Entry.START, null)) : List.of();
    return Frame.of(List.of(new Entry(sequence, null, new byte[20], headers)));
  }

  private void has(int id, long upTo, long nowNanos) {
    sender.handle(has(id, upTo), nowNanos);
  }

  private static Envelope has(int id, long upTo) {
    Message told = new Message.Acknowledge(new Ack(upTo, upTo, new long[0]));
    return new Envelope(Peer.receiver(id), EPOCHS, told);
  }

  private void data(long sequence, long nowNanos) {
    Message data = new Message.Data(run(sequence), false, sequence - 1);
    receiver.handle(new Envelope(Peer.sender(0), EPOCHS, data), nowNanos);
  }

  private void gone(int id, long sequence, long nowNanos) {
    Message told = new Message.Probe(1, 1, sequence, new long[] {START});
    receiver.handle(new Envelope(Peer.sender(id), EPOCHS, told), nowNanos);
  }

  private static <M extends Message> List<M> messages(Protocol protocol, Class<M> kind) {
    List<M> found = new ArrayList<>();
    for (Envelope out = protocol.poll(); out != null; out = protocol.poll()) {
      if (kind.isInstance(out.message())) {
        found.add(kind.cast(out.message()));
      }
    }
    return found;
  }
}
