package io.picsou.transport.internal.handshake;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.Wire;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Who an endpoint is.
 *
 * @param incarnation differs between any two endpoints that were ever opened
 */
public record EndpointIdentity(Link link, Peer self, EndpointOptions options, long incarnation) {
  /** Version of the wire protocol. */
  static final int VERSION = 1;

  public static EndpointIdentity of(Link link, Peer self, EndpointOptions options) {
    Cluster own = self.side() == Side.SENDING ? link.sending() : link.receiving();
    if (self.replica() < 0 || self.replica() >= own.size()) {
      throw new IllegalArgumentException(
          "picsou.replica.id is "
              + self.replica()
              + ", but cluster "
              + own.id()
              + " has replicas 0 to "
              + (own.size() - 1));
    }
    return new EndpointIdentity(link, self, options, ThreadLocalRandom.current().nextLong());
  }

  /** The cluster that a peer belongs to. */
  Cluster cluster(Side side) {
    return side == Side.SENDING ? link.sending() : link.receiving();
  }

  /** Whether it takes part in vouching: a receiver that demands commit proofs need not. */
  public boolean vouches() {
    return self.side() == Side.SENDING || options.signers().isEmpty();
  }

  /** With how many others the endpoint has streams. */
  public int peers() {
    return self.side() == Side.SENDING
        ? link.receiving().size()
        : link.sending().size() + link.receiving().size() - 1;
  }

  /** The first batch of a stream. */
  public Wire.Batch greeting() {
    return Wire.Batch.newBuilder().setHello(hello()).build();
  }

  /** The first batch of a stream to a receiver that may be elsewhere. */
  public Wire.Batch greeting(int wanted) {
    return Wire.Batch.newBuilder().setHello(hello().toBuilder().setWanted(wanted)).build();
  }

  public Wire.Hello hello() {
    return Wire.Hello.newBuilder()
        .setVersion(VERSION)
        .setLink(link.id())
        .setSide(self.side() == Side.SENDING ? Wire.Side.SENDING : Wire.Side.RECEIVING)
        .setReplica(self.replica())
        .setIncarnation(incarnation)
        .setSending(wire(link.sending()))
        .setReceiving(wire(link.receiving()))
        .setStrategy(options.strategy().name())
        .setStripe(options.link().stripe())
        .setStripeBytes(options.link().stripeBytes())
        .setPhi(options.link().phi())
        .setAcks(options.link().acks().name())
        .setVouches(vouches())
        .build();
  }

  private static Wire.Cluster wire(Cluster cluster) {
    return Wire.Cluster.newBuilder()
        .setId(cluster.id())
        .setEpoch(cluster.epoch())
        .setU(cluster.thresholds().u())
        .setR(cluster.thresholds().r())
        .addAllStakes(cluster.replicas().stream().map(Replica::stake).toList())
        .build();
  }
}
