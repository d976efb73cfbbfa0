package io.picsou.transport.handshake;

import io.grpc.Status;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.transport.TlsFiles;
import io.picsou.transport.Wire;
import io.picsou.transport.config.LinkKeys;
import javax.net.ssl.SSLSession;

/**
 * Validates a peer's {@link Wire.Hello}. The shared settings must match ours, the peer must be a
 * replica that we may talk to, and with TLS its certificate must name that replica. A peer that
 * knows the link's ID gets the name of a setting that differs and both values, so that the user can
 * fix the configuration.
 */
public final class HandshakeValidator {
  private final EndpointIdentity identity;
  private final Wire.Hello mine;

  public HandshakeValidator(EndpointIdentity identity) {
    this.identity = identity;
    this.mine = identity.hello();
  }

  /**
   * Returns the replica that the peer claims to be. It is meaningful only if there is no {@link
   * #refusal}.
   */
  public static Peer peer(Wire.Hello theirs) {
    Side side = theirs.getSide() == Wire.Side.SENDING ? Side.SENDING : Side.RECEIVING;
    return new Peer(side, theirs.getReplica());
  }

  /**
   * Returns the status with which to refuse the peer, or null if its hello is valid.
   *
   * @param tls the TLS session of the peer's connection, or null for plaintext
   */
  public Status refusal(Wire.Hello theirs, SSLSession tls) {
    String mismatch = findMismatch(theirs);
    if (mismatch != null) {
      return Status.FAILED_PRECONDITION.withDescription(mismatch);
    }
    String problem = checkReplica(theirs);
    return problem == null
        ? checkCertificate(theirs, tls)
        : Status.INVALID_ARGUMENT.withDescription(problem);
  }

  /**
   * Returns whether the peer is searching for a different receiver, or for a receiver of another
   * link.
   */
  public boolean isMisdirected(Wire.Hello theirs) {
    return theirs.hasWanted()
        && (theirs.getWanted() != identity.self().replica()
            || !theirs.getLink().equals(mine.getLink()));
  }

  private Status checkCertificate(Wire.Hello theirs, SSLSession tls) {
    TlsFiles own = identity.options().tls();
    // With a shared secret, the TLS handshake has admitted only its holders, who may be any
    // replica.
    if (own == null || own.stores().isSecret()) {
      return null;
    }
    Peer peer = peer(theirs);
    String cluster = peer.side().of(identity.link()).id();
    return PeerCertificate.refusal(PeerCertificate.name(cluster, peer.replica()), tls);
  }

  private String findMismatch(Wire.Hello theirs) {
    if (mine.getVersion() != theirs.getVersion()) {
      return mismatchMessage(
              "the wire protocol's version", theirs, mine.getVersion(), theirs.getVersion())
          + "; run the same release at both ends";
    }
    if (!mine.getLink().equals(theirs.getLink())) {
      // The peer gets this text, and must not learn anything about a link that it does not know.
      return "picsou.link.id differs: %s has %s, and the replica at this address belongs to another link"
          .formatted(peer(theirs), PeerText.safe(theirs.getLink(), PeerText.VALUE_CHARACTERS));
    }
    if (theirs.getStripeVersion() < mine.getStripeVersion()) {
      return peer(theirs) + " runs a release before 1.2.0; upgrade it";
    }
    return SharedSettings.compareHellos(mine, theirs).stream()
        .findFirst()
        .map(each ->
            mismatchMessage(each.setting(), theirs, each.first(), each.second())
                + remedy(each.setting()))
        .orElse(null);
  }

  private static String remedy(String setting) {
    return setting.equals(LinkKeys.r(Side.SENDING))
        ? "; give both ends the same value. Set it explicitly while one end runs 1.9.0, whose default is 0"
        : "; give both ends the same value";
  }

  /** Returns why the peer's side or replica ID is invalid, or null if both are valid. */
  private String checkReplica(Wire.Hello theirs) {
    Peer self = identity.self();
    Peer peer = peer(theirs);
    int size = peer.side().of(identity.link()).size();
    if (theirs.getSide() != Wire.Side.SENDING && theirs.getSide() != Wire.Side.RECEIVING) {
      return "the hello names no side";
    } else if (peer.replica() < 0 || peer.replica() >= size) {
      return "picsou.replica.id of the caller is "
          + Integer.toUnsignedString(theirs.getReplica())
          + ", but cluster "
          + peer.side().of(identity.link()).id()
          + " has replicas 0 to "
          + (size - 1);
    } else if (peer.equals(self)) {
      return "picsou.replica.id of both ends is "
          + peer
          + "; give every replica its own id, and its own address in picsou.receiving.replicas";
    } else if (peer.side() == Side.SENDING && self.side() == Side.SENDING) {
      return "senders do not talk to each other; check picsou.receiving.replicas";
    }
    return null;
  }

  private String mismatchMessage(String what, Wire.Hello theirs, Object mine, Object other) {
    return what
        + " differs: "
        + mine
        + " at "
        + identity.self()
        + ", "
        + PeerText.safe(other, PeerText.VALUE_CHARACTERS)
        + " at "
        + peer(theirs);
  }
}
