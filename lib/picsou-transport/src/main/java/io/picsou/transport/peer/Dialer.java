package io.picsou.transport.peer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.picsou.common.HostPort;
import io.picsou.common.ProxyResponse;
import io.picsou.core.protocol.Side;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.Wire;
import io.picsou.transport.address.AddressRotation;
import io.picsou.transport.address.DialTarget;
import io.picsou.transport.address.PeerAddressResolver;
import io.picsou.transport.codec.BatchMarshaller;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.grpc.GrpcFactory;
import io.picsou.transport.grpc.TlsMismatch;
import io.picsou.transport.handshake.HandshakeValidator;
import io.picsou.transport.handshake.PeerText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the outgoing connection to one peer. It dials, checks who answered the handshake, and
 * reconnects with exponential backoff.
 *
 * <p>If the peer may be at several addresses, one round tries all of them, and the backoff applies
 * between rounds. Every attempt uses a new channel, so that host names are resolved again and
 * gRPC's own backoff does not add to ours. Only the driver thread may use this class.
 */
final class Dialer implements PeerSession.Owner {

  /** The maximum number of addresses that an error message lists. */
  private static final int MAX_LISTED_ADDRESSES = 12;

  private static final String NOT_FOUND = "not found at any address in ";

  private static final String TLS_REMEDY =
      "; give both ends the same picsou.secret, or certificates that they trust in picsou.ssl.* or"
          + " picsou.tls.*";

  /** Once a response has begun, a proxy can only reset the stream, without an HTTP status. */
  private static final String RESET_REMEDY =
      "; if a proxy is before the receiver, check its log, and lift its limit on the size of requests";

  private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

  private final RemotePeer remote;
  private final PeerNetwork network;
  private final PeerNetwork.ChannelFactory channels;
  private final ConnectionOptions options;
  private final ReconnectBackoff backoff;

  /** The setting that lists the addresses of receivers without a fixed one. */
  private final String addressesKey;

  /** Null if the peer has only one possible address. */
  private final PeerAddressResolver resolver;

  private final AddressRotation rotation = new AddressRotation();
  private boolean resolving;

  /** The reason to report if the current round does not find the peer. */
  private String roundFailure;

  /** The first failure of TLS in the current round, with its address, or null. */
  private String tlsFailure;

  /** Whether another receiver has answered in the current round. */
  private boolean misdirected;

  private DialTarget destination;
  private ManagedChannel channel;
  private PeerSession session;
  private long dialledNanos;
  private long lastHeardNanos;

  /** The time of the next attempt or, during an attempt or a lookup, its deadline. */
  private long dueNanos;

  /**
   * @param resolver null if the peer has only one possible address
   */
  Dialer(
      RemotePeer remote,
      PeerNetwork network,
      PeerNetwork.ChannelFactory channels,
      PeerAddressResolver resolver,
      long nowNanos) {
    this.remote = remote;
    this.resolver = resolver;
    this.network = network;
    this.channels = channels;
    this.options = network.identity().options().connection();
    this.backoff = new ReconnectBackoff(options.reconnectMin(), options.reconnectMax());
    this.addressesKey =
        network.identity().usesLocalPlaces() ? LinkKeys.LOCAL_PLACES : LinkKeys.PLACES;
    this.dueNanos = nowNanos;
  }

  /** Takes the next step if one is due: it times out an attempt, resolves addresses, or dials. */
  void run(long nowNanos) {
    if (connected() || nowNanos - dueNanos < 0) {
      return;
    }
    if (session != null) {
      String reason = "no answer within " + options.connectTimeout().toMillis() + " ms";
      attemptFailed(unreachable(reason), false, nowNanos);
    } else if (resolver != null && rotation.isOver()) {
      resolveAddresses(nowNanos);
    } else {
      try {
        dial(nowNanos);
      } catch (IllegalArgumentException e) {
        // A malformed address of one peer must not stop the endpoint, which also serves the
        // others.
        fail(unreachable(e.getMessage()), true, nowNanos);
      }
    }
  }

  long deadlineNanos() {
    return connected() ? Long.MAX_VALUE : dueNanos;
  }

  @Override
  public void greeted(PeerSession answered, Wire.Hello hello, long nowNanos) {
    if (answered != session) {
      return;
    }
    Status refusal = network.validator().refusal(hello, answered.tlsSession());
    if (refusal == null && HandshakeValidator.peer(hello).equals(remote.peer())) {
      refusal = network.admission().admit(hello, nowNanos);
    }
    if (refusal != null) {
      attemptFailed("refused: " + refusal.getDescription(), true, nowNanos);
    } else if (!HandshakeValidator.peer(hello).equals(remote.peer())) {
      attemptFailed(
          "refused: "
              + HandshakeValidator.peer(hello)
              + " answers there; correct the addresses in picsou.receiving.replicas",
          resolver == null,
          nowNanos);
    } else {
      backoff.reset();
      lastHeardNanos = nowNanos;
      DialTarget found = rotation.found();
      if (found != null && !found.toString().equals(remote.address())) {
        LOG.info("{}: found at {}", remote, found);
      }
      network.connected(remote, session, hello, nowNanos);
      remote.announce(
          network.admission().fingerprint()); // It may have grown since the hello was sent.
    }
  }

  @Override
  public void received(PeerSession from, PeerSession.Inbound batch, long nowNanos) {
    lastHeardNanos = nowNanos;
    network.received(from, batch, nowNanos);
  }

  @Override
  public void closed(PeerSession ended, Status status, long nowNanos) {
    ended.ended();
    if (ended == session && connected()) {
      if (nowNanos - lastHeardNanos >= options.keepAliveTimeout().toNanos()) {
        rotation.fellSilent();
      }
      fail(reason(status), isRefusal(status), nowNanos);
    } else if (ended == session) {
      misdirected |= status.getCode() == Status.Code.NOT_FOUND;
      if (resolver != null && tlsFailure == null && TlsMismatch.isTlsFailure(status)) {
        tlsFailure = "If it is at %s, %s".formatted(destination, describeTlsFailure(status));
      }
      attemptFailed(reason(status), isRefusal(status), nowNanos);
    }
  }

  void close() {
    if (session != null) {
      session.close(Status.CANCELLED.withDescription("closed"));
      session = null;
    }
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  /** Waits until the connection's resources are released. */
  void awaitClosed(long nanos) throws InterruptedException {
    if (channel != null && !channel.awaitTermination(nanos, TimeUnit.NANOSECONDS)) {
      LOG.warn("{}: the connection did not close in time", remote);
    }
  }

  private boolean connected() {
    return session != null && remote.session() == session;
  }

  /**
   * Starts resolving the peer's addresses, or fails the round if the previous lookup has timed out.
   */
  private void resolveAddresses(long nowNanos) {
    if (resolving) {
      fail(unreachable("the look-up of " + addressesKey + " has timed out"), false, nowNanos);
      return;
    }
    resolving = true;
    dueNanos = nowNanos + options.connectTimeout().toNanos();
    resolver.find(this::onAddressesResolved);
  }

  private void onAddressesResolved(List<DialTarget> addresses, long nowNanos) {
    resolving = false;
    rotation.begin(addresses);
    tlsFailure = null;
    roundFailure = remote.address().isEmpty() ? notFoundMessage(addresses) : null;
    if (addresses.isEmpty()) {
      fail(unreachable("no host in " + addressesKey + " has an address"), false, nowNanos);
    } else {
      dueNanos = nowNanos;
    }
  }

  private void dial(long nowNanos) {
    dialledNanos = nowNanos;
    destination =
        resolver == null ? DialTarget.of(HostPort.parse(remote.address())) : rotation.next();
    PeerSession next = network.newSession(this);
    boolean receivesEntries = network.identity().self().side() == Side.RECEIVING;
    channel = channels.open(destination, receivesEntries ? network.monitor(next) : null);
    session = next;
    ClientCall<Wire.Batch, Wire.Batch> call =
        channel.newCall(
            BatchMarshaller.EXCHANGE,
            CallOptions.DEFAULT.withOnReadyThreshold(GrpcFactory.READY_BYTES));
    session.dialled(call);
    ClientCalls.asyncBidiStreamingCall(call, session);
    session.send(
        network
            .admission()
            .withFingerprint(
                resolver == null
                    ? network.identity().helloBatch()
                    : network.identity().helloBatch(remote.peer().replica())));
    dueNanos = nowNanos + options.connectTimeout().toNanos();
  }

  /**
   * Handles a failed attempt. It moves on to the next address, or fails the round if there is none.
   */
  private void attemptFailed(String reason, boolean refused, long nowNanos) {
    if (resolver == null) {
      fail(reason, refused, nowNanos);
      return;
    }
    // A closed port fails fast. After a slow failure, the host's other ports would be slow too.
    if (nowNanos - dialledNanos > options.connectTimeout().toNanos() / 2) {
      rotation.skipCurrentHost();
    }
    if (refused || roundFailure == null) {
      roundFailure = reason;
    }
    if (rotation.isOver()) {
      fail(describeRound(), false, nowNanos);
    } else {
      close();
      dueNanos = nowNanos;
    }
  }

  /** The receiver whose TLS has failed may be the wanted one, or one of another link. */
  private String describeRound() {
    if (tlsFailure == null || roundFailure.contains(TLS_REMEDY)) {
      return roundFailure;
    }
    // The list of addresses would hide the likely cause.
    String failure = roundFailure.startsWith(NOT_FOUND) ? NOT_FOUND + addressesKey : roundFailure;
    return failure + ". " + tlsFailure;
  }

  /** Reports the peer as disconnected, and schedules the next round after a backoff. */
  private void fail(String reason, boolean refused, long nowNanos) {
    network.disconnected(remote, reason, refused, nowNanos);
    close();
    long halfNanos = backoff.nextNanos(refused, misdirected) / 2;
    misdirected = false;
    dueNanos = nowNanos + halfNanos + ThreadLocalRandom.current().nextLong(halfNanos + 1);
  }

  private static boolean isRefusal(Status status) {
    Optional<ProxyResponse> proxy = ProxyResponse.of(status);
    if (proxy.isPresent()) {
      return proxy.get().isPermanent();
    }
    return switch (status.getCode()) {
      case FAILED_PRECONDITION,
          INVALID_ARGUMENT,
          ALREADY_EXISTS,
          UNIMPLEMENTED,
          UNAUTHENTICATED,
          PERMISSION_DENIED ->
          true;
      default -> false;
    };
  }

  private String reason(Status status) {
    if (connected()) {
      return "disconnected: " + describe(status);
    }
    if (TlsMismatch.isTlsFailure(status)) {
      return "not reachable: " + describeTlsFailure(status) + ". Retrying";
    }
    return isRefusal(status) ? "refused: " + describe(status) : unreachable(describe(status));
  }

  /**
   * Lists the addresses in sorted order, so that the same addresses always give the same text and
   * are logged only once.
   */
  private String notFoundMessage(List<DialTarget> addresses) {
    int unlisted = Math.max(0, addresses.size() - MAX_LISTED_ADDRESSES);
    return NOT_FOUND
        + addressesKey
        + ", which are "
        + addresses.stream()
            .map(DialTarget::toString)
            .sorted()
            .limit(MAX_LISTED_ADDRESSES)
            .collect(Collectors.joining(", "))
        + (unlisted == 0 ? "" : " and " + unlisted + " more")
        + "; start it, or add its address. Retrying";
  }

  private static String unreachable(String reason) {
    return "not reachable: "
        + reason
        + "; start it, or correct its address in picsou.receiving.replicas. Retrying";
  }

  private static String describeTlsFailure(Status status) {
    return "TLS has failed: "
        + PeerText.safe(status.getCause().getMessage(), PeerText.MESSAGE_CHARACTERS)
        + TLS_REMEDY;
  }

  private static String describe(Status status) {
    Optional<ProxyResponse> proxy = ProxyResponse.of(status);
    if (proxy.isPresent()) {
      return proxy.get() + "; " + proxy.get().remedy();
    }
    // Only the first line of gRPC's description is readable for users.
    String text =
        status.getDescription() == null
            ? status.getCode().name()
            : status.getDescription().lines().findFirst().orElse("");
    String fullText =
        status.getCause() == null ? text : text + ": " + status.getCause().getMessage();
    boolean isReset = status.getCode() == Status.Code.INTERNAL && text.startsWith("RST_STREAM");
    return PeerText.safe(fullText, PeerText.MESSAGE_CHARACTERS) + (isReset ? RESET_REMEDY : "");
  }
}
