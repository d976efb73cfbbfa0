package io.picsou.core.picsou;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A receiver has two entries from different senders, and the digest of their run differs. */
class ForgerySearchTest {
  private final Link link =
      new Link("link", Fixtures.cluster("A", 4, Thresholds.byzantine(4)), Fixtures.cluster("B", 3));
  private final PicsouReceiver receiver = new PicsouReceiver(link, 0, LinkOptions.defaults(), 0);
  private long nowNanos;

  @BeforeEach
  void startSearch() {
    handle(2, new Message.Data(Frame.of(List.of(Fixtures.entry(1))), false, 0));
    handle(3, new Message.Data(Frame.of(List.of(Fixtures.entry(2))), false, 0));
    vouchUpTo(2);
    assertThat(askedReplicas()).isNotEmpty();
  }

  @Test
  void aGrowingRunDoesNotRepeatTheRequest() {
    vouchUpTo(3);

    assertThat(askedReplicas()).isEmpty();
  }

  @Test
  void theRequestCanBeRepeatedAfterATimeout() {
    nowNanos += LinkOptions.defaults().maxReorderWindow().toNanos();
    receiver.tick(nowNanos);
    assertThat(askedReplicas()).isNotEmpty();

    vouchUpTo(3);

    assertThat(askedReplicas()).isNotEmpty();
  }

  private void vouchUpTo(long last) {
    Message vouch = new Message.Vouch(List.of(new Message.Run(1, last, new byte[32])));
    handle(0, vouch);
    handle(1, vouch);
  }

  private void handle(int sender, Message message) {
    receiver.handle(new Envelope(Peer.sender(sender), Epochs.of(link), message), nowNanos);
  }

  private List<Peer> askedReplicas() {
    return Fixtures.sentTo(receiver, Message.Doubt.class);
  }
}
