package io.picsou.lab.bench.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.picsou.PicsouReceiver;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ByzantineReceiverTest {
  private static final int PHI = 4;
  private static final long HELD = 10;

  private final Link link = new Link("l", cluster("a"), cluster("b"));

  private static Cluster cluster(String id) {
    return new Cluster(
        id, 0, List.of(new Replica(0, "", 1), new Replica(1, "", 1)), new Thresholds(0, 0));
  }

  /** Returns the acknowledgments that the receiver sends after entries 1 to 10. */
  private List<Ack> acks(FaultMode faultMode) {
    ByzantineReceiver receiver =
        new ByzantineReceiver(
            new PicsouReceiver(link, 0, LinkOptions.defaults(), 0), faultMode, PHI);
    Frame run = Frame.of(LongStream.rangeClosed(1, HELD).mapToObj(k -> Entry.of(k, null)).toList());
    Message data = new Message.Data(run, false, 0);
    receiver.handle(new Envelope(Peer.sender(0), new Epochs(0, 0), data), 0);
    receiver.tick(receiver.nextDeadlineNanos());
    receiver.handle(
        new Envelope(Peer.sender(1), new Epochs(0, 0), new Message.Probe(0, HELD)), 1_000_000_000);
    List<Ack> acks = new ArrayList<>();
    for (Envelope next = receiver.poll(); next != null; next = receiver.poll()) {
      if (next.message() instanceof Message.Acknowledge acknowledge) {
        acks.add(acknowledge.ack());
      }
    }
    return acks;
  }

  @Test
  void everythingIsAcknowledged() {
    assertThat(acks(FaultMode.ACK_INF)).isNotEmpty().allMatch(ack -> ack.shows(1L << 60));
  }

  @Test
  void nothingIsAcknowledged() {
    assertThat(acks(FaultMode.ACK_ZERO)).isNotEmpty().noneMatch(ack -> ack.shows(1));
  }

  @Test
  void acknowledgmentsTrail() {
    assertThat(acks(FaultMode.ACK_DELAY))
        .isNotEmpty()
        .allMatch(ack -> ack.held() <= HELD - PHI)
        .anyMatch(ack -> ack.held() == HELD - PHI);
  }
}
