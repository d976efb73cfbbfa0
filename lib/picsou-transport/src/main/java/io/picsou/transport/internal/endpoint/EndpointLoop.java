package io.picsou.transport.internal.endpoint;

import io.grpc.Server;
import io.grpc.Status;
import io.netty.handler.ssl.SslContext;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Protocol;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.NetworkCounters;
import io.picsou.transport.TlsFiles;
import io.picsou.transport.internal.address.PeerAddressResolver;
import io.picsou.transport.internal.grpc.GrpcFactory;
import io.picsou.transport.internal.handshake.EndpointIdentity;
import io.picsou.transport.internal.handshake.TlsContexts;
import io.picsou.transport.internal.loop.Driver;
import io.picsou.transport.internal.loop.LingerTime;
import io.picsou.transport.internal.peer.ConnectionAcceptor;
import io.picsou.transport.internal.peer.PeerNetwork;
import io.picsou.transport.metrics.Figures;
import io.picsou.transport.settings.HostPort;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What senders and receivers have in common: a protocol core between the application and the
 * network. One cycle of the driver: messages go into the core, time passes, what the application
 * has goes in, what comes out goes to the peers.
 */
public final class EndpointLoop implements Driver.Work, PeerNetwork.Listener {
  /** The application's side of the core. Called by the driver thread only. */
  public interface Application {
    /**
     * Moves entries between the application and the core, as far as there is room.
     *
     * @return whether it stopped early, because of congestion or for the others' turn
     */
    boolean exchange(long nowNanos);

    /** Publishes figures of the core for other threads. */
    void publish();

    /** Lets everybody go who waits: the endpoint is closed or failed. */
    void stop();
  }

  private static final Logger LOG = LoggerFactory.getLogger(EndpointLoop.class);

  private final Protocol core;

  private final boolean vouches;

  private final PeerNetwork network;
  private final Driver driver;
  private final Set<String> reported = new HashSet<>();
  private Application application;
  private Server server;
  private long evidence;
  private boolean ticked;
  private volatile NetworkCounters counters = new NetworkCounters(0, 0, 0, 0, 0, 0, 0, 0, 0);

  public EndpointLoop(EndpointIdentity identity, Protocol core) {
    this.core = core;
    this.vouches = identity.vouches();
    for (int id = 0; !vouches && id < identity.link().sending().size(); id++) {
      core.greeted(Peer.sender(id), false);
    }
    this.driver =
        new Driver(
            "picsou-" + identity.link().id() + "-" + identity.self(),
            () ->
                LingerTime.nanos(
                    identity.options().batching().linger(),
                    identity.peers(),
                    Driver.runningPerProcessor()));
    this.network = new PeerNetwork(identity, driver, this, System.nanoTime());
  }

  /**
   * Binds the first address that is of this machine and free, and returns the port.
   *
   * @throws UncheckedIOException if there is none; says what is wrong with the best one
   */
  public int listen() {
    ConnectionAcceptor reception = network.receive();
    List<HostPort> addresses = PeerAddressResolver.toListen(network.identity());
    UncheckedIOException failure = null;
    for (HostPort address : addresses) {
      try {
        server = serve(reception, address.toString());
        if (failure != null) {
          LOG.info(
              "{} listens on {}, because it cannot on {}",
              network.identity().self(),
              address,
              addresses.get(0));
        }
        return server.getPort();
      } catch (UncheckedIOException e) {
        if (failure == null) {
          failure = e;
        } else {
          failure.addSuppressed(e);
        }
      }
    }
    throw failure;
  }

  private Server serve(ConnectionAcceptor reception, String address) {
    EndpointIdentity identity = network.identity();
    String owner = identity.self() + " of link " + identity.link().id();
    TlsFiles tls = identity.options().tls();
    SslContext context = tls == null ? null : new TlsContexts(tls).server();
    return GrpcFactory.serve(
        reception, address, owner, identity.options().connection(), context, reception.limits());
  }

  public void start(Application toServe) {
    application = toServe;
    ConnectionOptions options = network.identity().options().connection();
    TlsFiles tls = network.identity().options().tls();
    SslContext context = tls == null ? null : new TlsContexts(tls).client();
    network.dial(address -> GrpcFactory.channel(address, options, context), System.nanoTime());
    driver.start(this);
  }

  @Override
  public long run(long nowNanos) {
    if (!ticked || PeerNetwork.until(core.nextDeadlineNanos(), nowNanos) == 0) {
      ticked = true;
      core.tick(nowNanos);
      transmit();
    }
    network.run(nowNanos);
    boolean more = application.exchange(nowNanos);
    transmit();
    network.flush(nowNanos);
    for (Evidence next = core.pollEvidence(); next != null; next = core.pollEvidence()) {
      report(next, "entry " + next.sequence());
    }
    application.publish();
    counters = network.counters(evidence);
    if (more && !network.congested(nowNanos)) {
      return 0;
    }
    return Math.min(
        network.idleNanos(nowNanos), PeerNetwork.until(core.nextDeadlineNanos(), nowNanos));
  }

  /** Passes on what the core has to send. */
  public void transmit() {
    for (Envelope next = core.poll(); next != null; next = core.poll()) {
      network.send(next);
    }
  }

  @Override
  public void handle(Envelope envelope, long nowNanos) {
    core.handle(envelope, nowNanos);
    transmit();
  }

  @Override
  public void greeted(Peer peer, boolean vouches) {
    core.greeted(peer, vouches && this.vouches);
  }

  /**
   * Counts every breach, and logs the first of each kind and peer: a liar may produce any number.
   */
  @Override
  public void report(Evidence found, String detail) {
    evidence++;
    if (reported.add(found.peer() + " " + found.rule())) {
      LOG.warn(
          "evidence against {}: {} ({}); more of the same is only counted",
          found.peer(),
          found.rule(),
          detail);
    }
  }

  @Override
  public void stop(Throwable cause) {
    application.stop();
    Status status =
        Status.UNAVAILABLE.withDescription(
            network.identity().self() + (cause == null ? " was closed" : " failed"));
    try {
      network.close(status);
    } finally {
      if (server != null) {
        server.shutdownNow();
      }
    }
  }

  public boolean congested(long nowNanos) {
    return network.congested(nowNanos);
  }

  /** Whether enough receivers are connected for sending to be of use. */
  public boolean reachable() {
    return network.reachable();
  }

  public boolean hasMetSender() {
    return network.hasMetSender();
  }

  public Driver driver() {
    return driver;
  }

  public NetworkCounters counters() {
    return counters;
  }

  /** What the endpoint shows: its own figures, and those of its connections. */
  public List<Figures> figures(List<Supplier<? extends Record>> own) {
    return new EndpointMetrics(network.identity(), network.remotes()).with(own);
  }

  public String status() {
    return network.status();
  }

  /** Ends the thread, then waits a moment for sockets to be released. */
  public void close() {
    driver.close();
    try {
      network.awaitClosed();
      if (server != null) {
        server.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Refuses to go on after a failure or after close.
   *
   * @throws IllegalStateException with the cause, if the endpoint cannot be used any more
   */
  public void requireOpen() {
    Throwable cause = driver.failure();
    if (cause != null) {
      throw new IllegalStateException(network.identity().self() + " has failed", cause);
    }
    if (driver.closing()) {
      throw new IllegalStateException(network.identity().self() + " is closed");
    }
  }
}
