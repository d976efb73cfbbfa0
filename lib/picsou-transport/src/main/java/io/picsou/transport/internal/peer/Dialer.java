package io.picsou.transport.internal.peer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.Wire;
import io.picsou.transport.internal.address.AddressRotation;
import io.picsou.transport.internal.address.PeerAddressResolver;
import io.picsou.transport.internal.codec.BatchMarshaller;
import io.picsou.transport.internal.grpc.GrpcFactory;
import io.picsou.transport.internal.handshake.HandshakeValidator;
import io.picsou.transport.internal.handshake.PeerText;
import io.picsou.transport.settings.HostPort;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection to one peer: dials, watches the deadline, checks who answered, and dials again
 * after a growing pause. A peer that may be at several places is looked for at all of them before
 * each pause. Every attempt has a channel of its own, so that addresses are looked up anew and
 * gRPC's own back-off does not add to this one. Driver thread only.
 */
final class Dialer implements PeerSession.Owner {
  /** Opens channels to an address. */
  @FunctionalInterface
  public interface Channels {
    ManagedChannel open(String address);
  }

  /** So many addresses fit into a message. */
  private static final int NAMED_ADDRESSES = 12;

  private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

  private final RemotePeer remote;
  private final PeerNetwork network;
  private final Channels channels;
  private final ConnectionOptions options;

  /** Null for a peer that can only be at its address. */
  private final PeerAddressResolver whereabouts;

  private final AddressRotation places = new AddressRotation();
  private boolean lookingUp;

  /** The message about this round if it finds nobody. */
  private String report;

  private ManagedChannel channel;
  private PeerSession session;
  private int failures;
  private long dialledNanos;

  /** When to dial, or when to give up dialling. */
  private long dueNanos;

  /**
   * @param whereabouts null for a peer that can only be at its address
   */
  Dialer(
      RemotePeer remote,
      PeerNetwork network,
      Channels channels,
      PeerAddressResolver whereabouts,
      long nowNanos) {
    this.remote = remote;
    this.whereabouts = whereabouts;
    this.network = network;
    this.channels = channels;
    this.options = network.identity().options().connection();
    this.dueNanos = nowNanos;
  }

  void run(long nowNanos) {
    if (connected() || nowNanos - dueNanos < 0) {
      return;
    }
    if (session != null) {
      String why = "no answer within " + options.connectTimeout().toMillis() + " ms";
      miss(unreachable(why), false, nowNanos);
    } else if (whereabouts != null && places.isOver()) {
      look(nowNanos);
    } else {
      try {
        dial(nowNanos);
      } catch (IllegalArgumentException e) {
        // One peer's address must not end the endpoint, which serves the others.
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
    Status refusal = network.greeting().refusal(hello, answered.tlsSession());
    if (refusal != null) {
      miss("refused: " + refusal.getDescription(), true, nowNanos);
    } else if (!HandshakeValidator.peer(hello).equals(remote.peer())) {
      miss(
          "refused: "
              + HandshakeValidator.peer(hello)
              + " answers there; correct the addresses in picsou.receiving.replicas",
          whereabouts == null,
          nowNanos);
    } else {
      failures = 0;
      HostPort found = places.found();
      if (found != null && !found.toString().equals(remote.address())) {
        LOG.info("{}: found at {}", remote, found);
      }
      remote.connected(session, hello);
      network.connected(hello);
    }
  }

  @Override
  public void received(PeerSession from, PeerSession.Inbound batch, long nowNanos) {
    network.received(from, batch, nowNanos);
  }

  @Override
  public void closed(PeerSession ended, Status status, long nowNanos) {
    ended.ended();
    if (ended == session && connected()) {
      fail(reason(status), isRefusal(status), nowNanos);
    } else if (ended == session) {
      miss(reason(status), isRefusal(status), nowNanos);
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
      LOG.warn("{}: the connection does not end", remote);
    }
  }

  private boolean connected() {
    return session != null && remote.session() == session;
  }

  /** Has the places looked up; what is found by the deadline is tried. */
  private void look(long nowNanos) {
    if (lookingUp) {
      fail(unreachable("the look-up of picsou.receiving.places has timed out"), false, nowNanos);
      return;
    }
    lookingUp = true;
    dueNanos = nowNanos + options.connectTimeout().toNanos();
    whereabouts.find(this::looked);
  }

  private void looked(List<HostPort> addresses, long nowNanos) {
    lookingUp = false;
    places.begin(addresses);
    report = remote.address().isEmpty() ? nowhere(addresses) : null;
    if (addresses.isEmpty()) {
      fail(unreachable("no host in picsou.receiving.places has an address"), false, nowNanos);
    } else {
      dueNanos = nowNanos;
    }
  }

  private void dial(long nowNanos) {
    dialledNanos = nowNanos;
    channel = channels.open(whereabouts == null ? remote.address() : places.next().toString());
    session = network.newSession(this);
    ClientCall<Wire.Batch, Wire.Batch> call =
        channel.newCall(
            BatchMarshaller.EXCHANGE,
            CallOptions.DEFAULT.withOnReadyThreshold(GrpcFactory.READY_BYTES));
    session.dialled(call);
    ClientCalls.asyncBidiStreamingCall(call, session);
    session.send(
        whereabouts == null
            ? network.identity().greeting()
            : network.identity().greeting(remote.peer().replica()));
    dueNanos = nowNanos + options.connectTimeout().toNanos();
  }

  /** The peer was not found at an address. It may be at the next one. */
  private void miss(String why, boolean refused, long nowNanos) {
    if (whereabouts == null) {
      fail(why, refused, nowNanos);
      return;
    }
    if (nowNanos - dialledNanos > options.connectTimeout().toNanos() / 2) {
      places.hostIsSilent();
    }
    report = refused || report == null ? why : report;
    if (places.isOver()) {
      fail(report, false, nowNanos);
    } else {
      close();
      dueNanos = nowNanos;
    }
  }

  private void fail(String why, boolean refused, long nowNanos) {
    remote.disconnected(why, refused, nowNanos);
    close();
    long longest = options.reconnectMax().toNanos();
    long pause = options.reconnectMin().toNanos() << Math.min(failures++, 16);
    pause = refused || pause <= 0 ? longest : Math.min(pause, longest);
    dueNanos = nowNanos + pause / 2 + ThreadLocalRandom.current().nextLong(pause / 2 + 1);
  }

  private static boolean isRefusal(Status status) {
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
    return isRefusal(status) ? "refused: " + describe(status) : unreachable(describe(status));
  }

  /** The same text for the same addresses, whatever their order. */
  private static String nowhere(List<HostPort> addresses) {
    int others = Math.max(0, addresses.size() - NAMED_ADDRESSES);
    return "not found at any address in picsou.receiving.places, which are "
        + addresses.stream()
            .map(HostPort::toString)
            .sorted()
            .limit(NAMED_ADDRESSES)
            .collect(Collectors.joining(", "))
        + (others == 0 ? "" : " and " + others + " more")
        + "; start it, or add its address. Retrying";
  }

  private static String unreachable(String why) {
    return "not reachable: "
        + why
        + "; start it, correct its address in picsou.receiving.replicas, or use"
        + " picsou.tls.* at both ends alike. Retrying";
  }

  private static String describe(Status status) {
    // Of gRPC's description the first line is for people.
    String text =
        status.getDescription() == null
            ? status.getCode().name()
            : status.getDescription().lines().findFirst().orElse("");
    String whole = status.getCause() == null ? text : text + ": " + status.getCause().getMessage();
    return PeerText.safe(whole, PeerText.MESSAGE_CHARACTERS);
  }
}
