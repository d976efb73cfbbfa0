package io.picsou.core.picsou;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.VouchBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * One of three senders has a log with an extra line, so only that sender has the next entry. An
 * operator repairs its log and restarts it before the other logs reach that entry.
 */
class RepairedSenderTest {
  private static final int REPAIRED = 1;
  private static final Frame CORRECT = Frame.of(List.of(Entry.of(1, new byte[] {0})));
  private static final Frame WRONG = Frame.of(List.of(Entry.of(1, new byte[] {1})));

  private final Link link =
      new Link("link", Fixtures.cluster("A", 3, new Thresholds(1, 1)), Fixtures.cluster("B", 3));
  private final PicsouReceiver receiver = new PicsouReceiver(link, 0, LinkOptions.defaults(), 0);
  private long nowNanos;

  @Test
  void itsEarlierDigestIsNoEvidence() {
    vouch(REPAIRED, WRONG);
    restart();
    send(0, CORRECT);
    vouch(0, CORRECT);
    vouch(2, CORRECT);

    assertDelivers(CORRECT);
    assertThat(receiver.pollEvidence()).isNull();
  }

  @Test
  void itsEarlierEntryIsDroppedAndItMaySendTheCorrectOne() {
    send(REPAIRED, WRONG);
    restart();
    vouch(0, CORRECT);
    vouch(2, CORRECT);
    assertThat(receiver.deliver()).isNull();

    send(REPAIRED, CORRECT);

    assertDelivers(CORRECT);
    assertThat(receiver.pollEvidence()).isNull();
  }

  @Test
  void itsNewVoteCountsWhileAnotherSenderIsDown() {
    vouch(REPAIRED, WRONG);
    restart();
    send(0, CORRECT);
    vouch(0, CORRECT);
    vouch(REPAIRED, CORRECT);

    assertDelivers(CORRECT);
  }

  @Test
  void itsEarlierDigestCausesNoDispute() {
    send(REPAIRED, WRONG);
    vouch(REPAIRED, WRONG);
    repeatRequests();
    restart();
    vouch(0, CORRECT);

    assertThat(receiver.dispute()).isNull();
  }

  @Test
  void itIsReportedIfItRepeatsTheWrongDigest() {
    vouch(REPAIRED, WRONG);
    restart();
    vouch(REPAIRED, WRONG);
    vouch(0, CORRECT);
    vouch(2, CORRECT);

    assertThat(receiver.pollEvidence())
        .isEqualTo(new Evidence(Peer.sender(REPAIRED), Evidence.Rule.FORGED_ENTRY, 1));
  }

  @Test
  void itIsReportedIfItSendsAWrongEntryAfterTheRestart() {
    restart();
    send(REPAIRED, WRONG);
    vouch(0, CORRECT);
    vouch(2, CORRECT);

    assertThat(receiver.pollEvidence())
        .isEqualTo(new Evidence(Peer.sender(REPAIRED), Evidence.Rule.FORGED_ENTRY, 1));
  }

  @Test
  void restartsDoNotMultiplyItsVote() {
    send(REPAIRED, WRONG);
    for (int i = 0; i < 3; i++) {
      vouch(REPAIRED, WRONG);
      restart();
    }

    assertThat(receiver.deliver()).isNull();
  }

  @Test
  void aCorrectEntryAndVoteOutlastARestart() {
    send(REPAIRED, CORRECT);
    vouch(REPAIRED, CORRECT);
    restart();
    vouch(0, CORRECT);

    assertDelivers(CORRECT);
  }

  private void assertDelivers(Frame entries) {
    assertThat(receiver.deliver()).isNotNull().returns(entries.bytes(), Frame::bytes);
  }

  private void restart() {
    receiver.greeted(Peer.sender(REPAIRED), /* vouches= */ true);
  }

  /** A receiver reports a dispute only after several requests for digests. */
  private void repeatRequests() {
    for (int i = 1; i <= 10; i++) {
      nowNanos += LinkOptions.defaults().maxReorderWindow().toNanos();
      receiver.tick(nowNanos);
    }
  }

  private void send(int sender, Frame entries) {
    handle(sender, new Message.Data(entries, false, 0));
  }

  private void vouch(int sender, Frame entries) {
    VouchBuilder digests =
        VouchBuilder.of(link.sending(), sender, message -> handle(sender, message));
    digests.add(entries);
    digests.flush();
  }

  private void handle(int sender, Message message) {
    receiver.handle(new Envelope(Peer.sender(sender), Epochs.of(link), message), nowNanos);
  }
}
