package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.pace.CongestionTimer;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.BatchOptions;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.BatchCodec;
import io.picsou.transport.handshake.EndpointIdentity;
import io.picsou.transport.loop.Driver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that a receiver defers senders' batches while its queues to other receivers are congested.
 */
class PeerNetworkTest {
  private static final Wire.Hello HELLO = Wire.Hello.newBuilder().setIncarnation(1).build();
  private static final long START = -77;
  private static final Epochs EPOCHS = new Epochs(0, 0);
  private static final Peer SENDER = Peer.sender(0);
  private static final Peer OTHER_SENDER = Peer.sender(1);
  private static final Peer SLOW = Peer.receiver(1);
  private static final Peer FAST = Peer.receiver(2);
  private static final int PAYLOAD = 100;
  private static final int COST = PAYLOAD + 24 + BatchCodec.MESSAGE_OVERHEAD_BYTES;

  /** The capacity of a peer's queue, in batches of one entry. One batch does not congest it. */
  private static final int QUEUE = 2;

  private final Driver driver = new Driver("test", () -> 0);
  private final Listener listener = new Listener();
  private final PeerNetwork network = network();
  private final FakeStream fromSender = new FakeStream();
  private final FakeStream fromOther = new FakeStream();
  private final FakeStream toSlow = new FakeStream();
  private final FakeStream toFast = new FakeStream();
  private final PeerSession sender = fromSender.session(driver);
  private final PeerSession other = fromOther.session(driver);
  private final PeerSession slow = toSlow.session(driver);
  private long next = 1;

  /** Records the QUACK in each handled probe, and -1 for any other message. */
  private static final class Listener implements PeerNetwork.Listener {
    private final List<Long> handled = new ArrayList<>();

    private final List<Peer> arriving = new ArrayList<>();

    @Override
    public void arriving(Peer sender, long nowNanos) {
      arriving.add(sender);
    }

    @Override
    public void handle(Envelope envelope, long nowNanos) {
      if (envelope.message() instanceof Message.Probe probe) {
        handled.add(probe.quacked());
      } else {
        handled.add(-1L);
      }
    }

    @Override
    public void greeted(Peer peer, boolean vouches) {}

    @Override
    public void report(Evidence evidence, String detail) {
      throw new AssertionError(evidence + " " + detail);
    }
  }

  private PeerNetwork network() {
    Link link = new Link("link", cluster("s", 2), cluster("r", 3));
    EndpointOptions options =
        Loopback.options().withBatching(new BatchOptions(COST, Duration.ZERO, (long) QUEUE * COST));
    return new PeerNetwork(
        EndpointIdentity.of(link, Peer.receiver(0), options), driver, listener, START);
  }

  private static Cluster cluster(String id, int size) {
    List<Replica> replicas = IntStream.range(0, size).mapToObj(i -> new Replica(i, "", 1)).toList();
    return new Cluster(id, 0, replicas, Thresholds.crash(size));
  }

  @BeforeEach
  void connect() {
    network.remote(SENDER).connected(sender, HELLO);
    network.remote(OTHER_SENDER).connected(other, HELLO);
    network.remote(SLOW).connected(slow, HELLO);
    network.remote(FAST).connected(toFast.session(driver), HELLO);
    assertThat(fromSender.requested).as("batches are read once the hello is accepted").isOne();
    fromSender.requested = 0;
    fromOther.requested = 0;
  }

  @Test
  void handlesABatchAtOnceWithoutCongestion() {
    receive(sender, 1);

    assertThat(listener.handled).containsExactly(1L);
    assertThat(fromSender.requested).as("its sender may send more").isEqualTo(1);
  }

  @Test
  void defersABatchAndStopsReadingWhileAPeerIsCongested() {
    congest();

    receive(sender, 1);

    assertThat(listener.handled).isEmpty();
    assertThat(fromSender.requested).isZero();
  }

  @Test
  void handlesDeferredBatchesInOrderWhenCongestionEnds() {
    congest();
    receive(sender, 1);
    receive(other, 2);
    receive(sender, 3);

    toSlow.room = QUEUE;
    network.flush(START);

    assertThat(listener.handled).containsExactly(1L, 2L, 3L);
    assertThat(fromSender.requested).isEqualTo(2);
    assertThat(fromOther.requested).isEqualTo(1);
  }

  /**
   * The order is kept even if the congestion ends before the driver handles the deferred batches.
   */
  @Test
  void aNewBatchDoesNotOvertakeDeferredOnes() {
    congest();
    receive(sender, 1);
    toSlow.room = QUEUE;
    network.remote(SLOW).flush(START);
    receive(sender, 2);
    assertThat(listener.handled).isEmpty();

    network.flush(START);

    assertThat(listener.handled).containsExactly(1L, 2L);
  }

  /**
   * Batches of other receivers are never deferred, because they cause no forwarding and their
   * acknowledgments can relieve congestion.
   */
  @Test
  void defersOnlyBatchesOfSenders() {
    congest();

    Message ack = new Message.Acknowledge(new Ack(0, 0, new long[0]));
    network.received(slow, inbound(ack), START);

    assertThat(listener.handled).containsExactly(-1L);
  }

  @Test
  void waitsForUpToUPeersOnlyUntilTheTimeout() {
    congest();
    receive(sender, 1);
    network.flush(START);
    long end = START + CongestionTimer.MAX_PAUSE_NANOS;
    assertThat(network.idleNanos(START)).isLessThanOrEqualTo(CongestionTimer.MAX_PAUSE_NANOS);

    network.flush(end - 1);
    assertThat(listener.handled).isEmpty();

    network.flush(end);
    assertThat(listener.handled).containsExactly(1L);
    assertThat(network.congested(end)).isFalse();
  }

  @Test
  void waitsForMoreThanUPeersOnlyWhileTheyAcceptData() {
    congest();
    fill(FAST);
    receive(sender, 1);
    network.flush(START);

    long later = START + 100 * CongestionTimer.MAX_PAUSE_NANOS;
    toSlow.room = 1;
    toFast.room = 1;
    for (Peer peer : List.of(SLOW, FAST)) {
      network.remote(peer).flush(later);
      fill(peer);
    }
    network.flush(later);
    network.flush(later + CongestionTimer.MAX_PAUSE_NANOS - 1);
    assertThat(listener.handled).isEmpty();

    network.flush(later + CongestionTimer.MAX_PAUSE_NANOS);
    assertThat(listener.handled).containsExactly(1L);
  }

  @Test
  void dropsADeferredBatchIfItsSenderDisconnects() {
    congest();
    receive(sender, 1);
    receive(other, 2);
    network.remote(SENDER).disconnected("gone", false, 0);

    toSlow.room = QUEUE;
    network.flush(START);

    assertThat(listener.handled).containsExactly(2L);
  }

  @Test
  void reportsDeferredEntriesAsArrivingButNotDeferredProbes() {
    congest();
    network.received(sender, inbound(new Message.Data(Loopback.run(1, 1, 1), false, 0)), START);
    receive(other, 1);

    network.run(START);
    network.run(START + PeerNetwork.ARRIVING_NANOS - 1);
    assertThat(listener.arriving).containsExactly(SENDER);
    assertThat(network.idleNanos(START)).isLessThanOrEqualTo(PeerNetwork.ARRIVING_NANOS);

    network.run(START + PeerNetwork.ARRIVING_NANOS);
    assertThat(listener.arriving).containsExactly(SENDER, SENDER);
  }

  @Test
  void reportsEachSenderAsArrivingOncePerInterval() {
    network.arriving(sender, START);
    network.arriving(sender, START + PeerNetwork.ARRIVING_NANOS - 1);
    network.arriving(other, START + 1);
    network.arriving(slow, START + 1);
    network.arriving(sender, START + PeerNetwork.ARRIVING_NANOS);

    assertThat(listener.arriving).containsExactly(SENDER, OTHER_SENDER, slow.peer(), SENDER);
  }

  @Test
  void anArrivingBatchAnswersAChallenge() {
    network.remote(SENDER).challenge(START);
    network.remote(OTHER_SENDER).challenge(START);

    network.arriving(sender, START + 1);

    assertThat(network.remote(SENDER).silentFor(10, START + 11)).isFalse();
    assertThat(network.remote(OTHER_SENDER).silentFor(10, START + 11)).isTrue();
  }

  private void congest() {
    fill(SLOW);
    assertThat(network.congested(START)).isTrue();
  }

  private void fill(Peer peer) {
    for (int i = 0; i < QUEUE; i++, next++) {
      Message forward =
          new Message.Forward(Loopback.run(next, next, PAYLOAD), new Ack(0, 0, new long[0]));
      network.send(new Envelope(peer, EPOCHS, forward));
    }
  }

  /** Receives a batch from a sender. The number identifies the batch. */
  private void receive(PeerSession from, long number) {
    network.received(from, inbound(new Message.Probe(number, number)), START);
  }

  private static PeerSession.Inbound inbound(Message message) {
    BatchCodec.Decoded content =
        new BatchCodec.Decoded(EPOCHS, List.of(message), 0, null, List.of(), 0);
    return new PeerSession.Inbound(
        content, false, LogFingerprint.UNKNOWN, null, null, 10, 10, false);
  }
}
