package io.picsou.transport.internal.peer;

import static io.picsou.core.protocol.internal.MultipathSender.STRIPE_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import io.picsou.transport.internal.codec.BatchCodec;
import io.picsou.transport.internal.handshake.EndpointIdentity;
import io.picsou.transport.internal.loop.Driver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks how receivers relay the lowest stripe version to senders. */
class StripeVersionTest implements PeerNetwork.Listener {
  private static final int ABSENT = 0;

  private final Driver driver = new Driver("test", () -> 0);
  private final List<Integer> reported = new ArrayList<>();

  @Test
  void aReceiverAnnouncesOnlyChangesAmongItsSenders() {
    PeerNetwork receiver = network(Peer.receiver(0));
    FakeStream current = connect(receiver, Peer.sender(0), STRIPE_VERSION);
    current.room = 10;
    connect(receiver, Peer.receiver(1), ABSENT);
    assertThat(receiver.helloReply().getHello().getStripeVersion()).isEqualTo(STRIPE_VERSION);

    connect(receiver, Peer.sender(1), ABSENT);
    connect(receiver, Peer.sender(2), ABSENT);
    connect(receiver, Peer.sender(1), STRIPE_VERSION);
    assertThat(receiver.helloReply().getHello().getStripeVersion()).isOne();
    disconnect(receiver, Peer.sender(2));

    assertThat(current.written.stream().map(Wire.Batch::getStripeVersion))
        .containsExactly(1, STRIPE_VERSION);
  }

  @Test
  void aBlockedSenderGetsOnlyTheLatestVersion() {
    PeerNetwork receiver = network(Peer.receiver(0));
    FakeStream blocked = connect(receiver, Peer.sender(0), STRIPE_VERSION);
    connect(receiver, Peer.sender(1), ABSENT);
    disconnect(receiver, Peer.sender(1));
    connect(receiver, Peer.sender(1), ABSENT);

    blocked.room = 10;
    receiver.flush(0);

    assertThat(blocked.written.stream().map(Wire.Batch::getStripeVersion)).containsExactly(1);
  }

  @Test
  void aSenderReportsHellosUpdatesAndDisconnectsButNoUnknownVersion() {
    PeerNetwork sender = network(Peer.sender(0));
    Peer receiver = Peer.receiver(1);
    connect(sender, receiver, ABSENT);
    BatchCodec.Decoded empty = BatchCodec.decode(Wire.Batch.getDefaultInstance());
    for (int version : new int[] {STRIPE_VERSION + 1, ABSENT, -1, 1}) {
      PeerSession.Inbound batch =
          new PeerSession.Inbound(empty, false, version, LogFingerprint.UNKNOWN, null, 0, 0, true);
      sender.received(sender.remote(receiver).session(), batch, 0);
    }
    disconnect(sender, receiver);

    assertThat(reported).containsExactly(1, STRIPE_VERSION, STRIPE_VERSION, 1, STRIPE_VERSION);
  }

  private PeerNetwork network(Peer self) {
    EndpointIdentity identity =
        EndpointIdentity.of(Loopback.link("stripes", 3, 3), self, Loopback.options());
    return new PeerNetwork(identity, driver, this, 0);
  }

  private FakeStream connect(PeerNetwork network, Peer peer, int version) {
    FakeStream stream = new FakeStream();
    Wire.Hello hello = Wire.Hello.newBuilder().setStripeVersion(version).build();
    network.connected(network.remote(peer), stream.session(driver), hello, 0);
    network.flush(0);
    return stream;
  }

  private static void disconnect(PeerNetwork network, Peer peer) {
    network.disconnected(network.remote(peer), "disconnected", false, 0);
    network.flush(0);
  }

  @Override
  public void stripeVersion(int receiver, int version, long nowNanos) {
    assertThat(receiver).isOne();
    reported.add(version);
  }

  @Override
  public void handle(Envelope envelope, long nowNanos) {}

  @Override
  public void greeted(Peer peer, boolean vouches) {}

  @Override
  public void arriving(Peer sender, long nowNanos) {}

  @Override
  public void report(Evidence evidence, String detail) {
    throw new AssertionError(evidence + " " + detail);
  }
}
