package io.picsou.transport.handshake;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.protocol.MultipathSender;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.ZstdLibrary;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Identifies an endpoint by its link, replica and options, and builds the hello with which it
 * introduces itself.
 *
 * @param incarnation a random number that distinguishes this endpoint from earlier or concurrent
 *     endpoints of the same replica
 */
public record EndpointIdentity(Link link, Peer self, EndpointOptions options, long incarnation) {
  /** Version of the wire protocol. */
  static final int VERSION = 1;

  public static EndpointIdentity of(Link link, Peer self, EndpointOptions options) {
    Cluster own = self.side().of(link);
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

  /**
   * Returns whether the endpoint takes part in vouching. A receiver that verifies commit proofs
   * does not need to.
   */
  public boolean vouches() {
    return self.side() == Side.SENDING || options.signers().isEmpty();
  }

  /** Returns whether compression is enabled, and can run in this process. */
  public boolean offersCompression() {
    return options.connection().compression() && ZstdLibrary.isAvailable();
  }

  /** Returns whether this is a receiver with its own list of addresses for the other receivers. */
  public boolean usesLocalPlaces() {
    return self.side() == Side.RECEIVING && !options.localPlaces().isEmpty();
  }

  /** Returns the number of peers with which the endpoint has streams. */
  public int peers() {
    return self.side() == Side.SENDING
        ? link.receiving().size()
        : link.sending().size() + link.receiving().size() - 1;
  }

  /** Returns the first batch of a stream, which carries the hello. */
  public Wire.Batch helloBatch() {
    return Wire.Batch.newBuilder().setHello(hello()).build();
  }

  /**
   * Returns the first batch of a stream to an address at which a receiver other than the wanted one
   * may be listening.
   */
  public Wire.Batch helloBatch(int wanted) {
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
        .setStripeVersion(MultipathSender.STRIPE_VERSION)
        .setPhi(options.link().phi())
        .setAcks(options.link().acks().name())
        .setVouches(vouches())
        .setZstd(offersCompression())
        .setCompact(offersCompression())
        .setConfirmsEnd(self.side() == Side.RECEIVING)
        .setApprovesTails(self.side() == Side.SENDING)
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
