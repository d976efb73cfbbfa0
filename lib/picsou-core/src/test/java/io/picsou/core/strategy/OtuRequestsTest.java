package io.picsou.core.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an OTU receiver asks which senders for missing entries, and replaces the leader. */
class OtuRequestsTest {
  private static final LinkOptions OPTIONS = LinkOptions.defaults();
  private static final long MIN_MILLIS = OPTIONS.minReorderWindow().toMillis();
  private static final long MAX_MILLIS = OPTIONS.maxReorderWindow().toMillis();

  private final List<Integer> asked = new ArrayList<>();
  private ReceiverProtocol receiver;
  private long nowNanos;
  private long sequence;
  private long view;

  /** Every sender is silent, so the receiver goes from view to view as well. */
  @ParameterizedTest
  @ValueSource(ints = {2, 4, 7})
  void asksEverySenderInRotation(int senders) {
    startWithBacklog(senders);
    pass(senders * MAX_MILLIS);

    assertThat(asked.subList(0, senders)).doesNotHaveDuplicates().startsWith(1);
  }

  @Test
  void waitsForALeaderWhoseBatchesTakeSeconds() {
    startWithBacklog(3);
    for (long millis : new long[] {1_000, 1_500, 2_500, 1_000, 3_000}) {
      pass(millis);
      receive(25, 0, /* resend= */ false);
    }

    assertThat(asked).isEmpty();
    assertThat(view).isZero();
  }

  @Test
  void aLeaderCannotStretchTheTimeoutBeyondTheMaximum() {
    startWithBacklog(3);
    for (long millis = 1_000; millis < MAX_MILLIS; millis += 500) {
      receive(1, millis, /* resend= */ false);
    }
    assertThat(view).isZero();
    pass(MAX_MILLIS);

    assertThat(asked).containsExactly(1);
    assertThat(view).isEqualTo(1);
  }

  @Test
  void replacesADeadLeaderQuicklyOnceTheNetworkIsFastAgain() {
    startWithBacklog(3);
    receive(3, 1_000, /* resend= */ false);
    receive(3_000, 10, /* resend= */ false);
    pass(4 * MIN_MILLIS);

    assertThat(asked).containsExactly(1);
    assertThat(view).isEqualTo(1);
  }

  @Test
  void quickAnswersDoNotLengthenTheDelayOfRequests() {
    startWithBacklog(3);
    receive(1, 1, /* resend= */ false);
    receive(20, MIN_MILLIS + 1, /* resend= */ true);

    assertThat(asked).hasSize(20);
  }

  private void startWithBacklog(int senders) {
    Link link = new Link("link", cluster("A", senders), cluster("B", 1));
    receiver = Strategy.OTU.receiver(link, 0, OPTIONS, 0);
    handle(1, new Message.Probe(0, 10_000));
  }

  /** Receives each entry after a pause, from the first leader or as a resend of its successor. */
  private void receive(int entries, long pauseMillis, boolean resend) {
    for (int i = 0; i < entries; i++) {
      pass(pauseMillis);
      Frame frame = Frame.of(List.of(ScriptedLink.entry(++sequence, 20)));
      handle(resend ? 1 : 0, new Message.Data(frame, resend, 0));
    }
  }

  private void handle(int sender, Message message) {
    receiver.handle(new Envelope(Peer.sender(sender), new Epochs(0, 0), message), nowNanos);
  }

  private void pass(long millis) {
    for (long i = 0; i < millis; i++) {
      nowNanos += ScriptedLink.MILLIS;
      receiver.tick(nowNanos);
      for (Envelope out = receiver.poll(); out != null; out = receiver.poll()) {
        if (out.message() instanceof Message.Fetch) {
          asked.add(out.peer().replica());
        } else if (out.message() instanceof Message.View wanted) {
          view = wanted.view();
        }
      }
    }
  }

  private static Cluster cluster(String id, int size) {
    return new Cluster(
        id,
        0,
        IntStream.range(0, size).mapToObj(i -> new Replica(i, "", 1)).toList(),
        Thresholds.crash(size));
  }
}
