package io.picsou.core.picsou;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.quack.ReceiverProgress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A receiver comes back with less than it has acknowledged, as after the loss of its offsets. */
class RollbackTest {
  private static final Epochs EPOCHS = new Epochs(0, 0);
  private static final long STEP = 50_000_000;
  private static final int LOG = 20;

  /** The time within which a catch-up starts after a rollback. */
  private static final long SOON = 2 * ReceiverProgress.ROLLBACK_NANOS + 4 * STEP;

  private final PicsouSender sender =
      new PicsouSender(Fixtures.link(1, 3), 0, Fixtures.options(4, 64), 0);
  private long now;

  @Test
  void aReceiverIsServedFromWhereItSaysItIs() {
    everybodyHasEverything();

    assertThat(helpUntil(SOON, 3, 2)).startsWith(sequences(4, LOG).toArray(Long[]::new));
    assertThat(sender.quacked()).isEqualTo(LOG);
  }

  @Test
  void allReceiversAreServedIfAllRollBack() {
    everybodyHasEverything();

    assertThat(helpUntil(SOON, 3, 0, 1, 2)).contains(4L, 5L, (long) LOG);
    assertThat(sender.quacked()).as("what was QUACKed").isEqualTo(LOG);
  }

  @Test
  void aRestartedReceiverIsServedAtOnceIfItsPeersAreDown() {
    everybodyHasEverything();
    for (int receiver = 0; receiver < 3; receiver++) {
      sender.onDisconnected(receiver, now);
    }
    now += SOON;
    has(2, 3);

    assertThat(given(2)).startsWith(4L, 5L);
  }

  @Test
  void aRestartedReceiverIsFirstLeftToPeersThatHaveItsEntries() {
    everybodyHasEverything();
    sender.onDisconnected(2, now);
    now += SOON;
    has(2, 3);

    assertThat(given(2)).isEmpty();
  }

  /** On an idle link a receiver reports once after its start, and then only when it is asked. */
  @Test
  void anIdleLinkProbesAReceiverThatReportsLess() {
    everybodyHasEverything();
    has(2, 0);

    assertThat(sender.nextDeadlineNanos() - now).isLessThan(ReceiverProgress.ROLLBACK_NANOS);
  }

  private void everybodyHasEverything() {
    for (long k = 1; k <= LOG; k++) {
      assertThat(sender.offer(Frame.of(List.of(Fixtures.entry(k))), now)).isTrue();
      for (int receiver = 0; receiver < 3; receiver++) {
        has(receiver, k);
      }
    }
    Fixtures.sentTo(sender, Message.class);
  }

  /**
   * Makes receivers repeat the same acknowledgment, and returns what the first of them was sent. It
   * forwards that to the others.
   */
  private List<Long> helpUntil(long nanos, long held, int... receivers) {
    List<Long> given = new ArrayList<>();
    for (long end = now + nanos; now < end; now += STEP) {
      for (int receiver : receivers) {
        has(receiver, held);
      }
      given.addAll(given(receivers[0]));
    }
    return given;
  }

  /** Gives the sender the history that it wants, and returns what a receiver is sent. */
  private List<Long> given(int receiver) {
    for (long next = sender.historyWanted(); next > 0; next = sender.historyWanted()) {
      sender.history(Frame.of(List.of(Fixtures.entry(next))), now);
    }
    List<Long> given = new ArrayList<>();
    for (Envelope out = sender.poll(); out != null; out = sender.poll()) {
      if (out.peer().replica() == receiver && out.message() instanceof Message.Data data) {
        given.addAll(sequences(data.frame().first(), data.frame().last()));
      }
    }
    return given;
  }

  private static List<Long> sequences(long first, long last) {
    List<Long> sequences = new ArrayList<>();
    for (long k = first; k <= last; k++) {
      sequences.add(k);
    }
    return sequences;
  }

  private void has(int receiver, long upTo) {
    Message told = new Message.Acknowledge(new Ack(upTo, upTo, new long[0]));
    sender.handle(new Envelope(Peer.receiver(receiver), EPOCHS, told), now);
  }
}
