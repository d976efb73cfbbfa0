package io.picsou.transport.peer;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.picsou.common.HostPorts;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Tally;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.proof.SigningCluster;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.core.vouch.LogTail;
import io.picsou.transport.NetworkCounters;
import io.picsou.transport.Wire;
import io.picsou.transport.address.DialTarget;
import io.picsou.transport.address.DnsAddressResolver;
import io.picsou.transport.address.PeerAddressResolver;
import io.picsou.transport.codec.AckEncoder;
import io.picsou.transport.codec.BatchCodec;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.grpc.ArrivalMonitor;
import io.picsou.transport.handshake.EndpointIdentity;
import io.picsou.transport.handshake.HandshakeValidator;
import io.picsou.transport.loop.Driver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections and send queues of one endpoint. It routes the core's messages to peers, passes
 * received messages to a {@link Listener}, and applies backpressure when receivers are slow. Its
 * {@link SenderAdmission} decides which senders it listens to.
 *
 * <p>Each pair of peers shares one stream: a sender dials every receiver, and of two receivers the
 * one with the higher ID dials. Only the driver thread may use this class, unless a method says
 * otherwise.
 */
public final class PeerNetwork {
  /** The maximum bytes that connections may read ahead of the driver. */
  static final long INBOUND_BYTES = 8L << 20;

  /** The minimum time between two reports that a sender's entries are arriving. */
  static final long ARRIVING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Receives the messages and events of all peers. */
  public interface Listener {
    void handle(Envelope envelope, long nowNanos);

    /** Called when a peer has connected. */
    void greeted(Peer peer, boolean vouches);

    /** Called when the connection to a peer has ended. */
    default void disconnected(Peer peer, long nowNanos) {}

    /** Called repeatedly while a batch is arriving, or is deferred. */
    void arriving(Peer from, long nowNanos);

    void report(Evidence evidence, String detail);
  }

  /** Opens a new channel for each attempt to connect to an address. */
  @FunctionalInterface
  public interface ChannelFactory {
    /** Opens a channel, and installs the monitor on its connection unless that is null. */
    ManagedChannel open(DialTarget destination, ArrivalMonitor arrivals);
  }

  private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

  private final EndpointIdentity identity;
  private final HandshakeValidator validator;
  private final Driver driver;
  private final Listener listener;
  private final AckEncoder acks = new AckEncoder();
  private final InboundBudget budget = new InboundBudget(INBOUND_BYTES);
  private final Map<Peer, RemotePeer> remotes = new LinkedHashMap<>();

  /** The peers that have queued messages or are still congested. A cycle visits only these. */
  private final List<RemotePeer> busy = new ArrayList<>();

  private final List<Dialer> dialers = new ArrayList<>();
  private final ArrayDeque<DeferredBatch> deferred = new ArrayDeque<>();

  private final ProofVerifier proofs;
  private final LinkCompression compression;
  private final SenderAdmission admission;

  /** Only a sender uses these two. */
  private final EndDeclaration ownEnd;

  private final CopyTails copyTails;

  /** Only a receiver uses these three. */
  private final DeliveredTail deliveredTail;

  private final DeclaredEnds declaredEnds;
  private final TailApprovals tailApprovals;

  private ConnectionAcceptor acceptor;

  /**
   * The end of the grace period after the start, during which messages are queued for peers that
   * have not connected yet.
   */
  private final long graceEndNanos;

  private boolean inGracePeriod = true;

  /** When the deferred batches are next reported as arriving. */
  private long reportDeferredNanos;

  private long batchesSent;
  private long batchesReceived;
  private long bytesReceived;
  private long bytesFromPeers;
  private long corrupt;
  private long connections;
  private long dropped;
  private long unjudged;

  /** A sender's batch whose handling is deferred because of congestion. */
  private record DeferredBatch(PeerSession session, PeerSession.Inbound batch) {}

  public PeerNetwork(EndpointIdentity identity, Driver driver, Listener listener, long nowNanos) {
    long connectTimeoutNanos = identity.options().connection().connectTimeout().toNanos();
    this.graceEndNanos = nowNanos + connectTimeoutNanos;
    this.reportDeferredNanos = nowNanos;
    this.identity = identity;
    this.validator = new HandshakeValidator(identity);
    this.proofs = proofs(identity);
    this.compression = new LinkCompression(identity, nowNanos);
    this.admission = new SenderAdmission(identity, remotes);
    this.declaredEnds =
        new DeclaredEnds(
            identity.link().sending(),
            identity.options().strategy() == Strategy.OST,
            this::answerEnd);
    this.copyTails =
        new CopyTails(
            identity.link(), (id, verdict) -> remotes.get(Peer.receiver(id)).send(verdict));
    this.ownEnd =
        new EndDeclaration(
            remotes.values(), id -> identity.link().sending().size() > 1 && !copyTails.differs(id));
    this.deliveredTail = new DeliveredTail(identity.link().sending().thresholds().r() > 0);
    LinkOptions limits = identity.options().link();
    this.tailApprovals =
        new TailApprovals(
            identity.link(), deliveredTail, limits.retentionBytes() + limits.receiveWindowBytes());
    this.driver = driver;
    this.listener = listener;
    OutboxPool pool = new OutboxPool(identity.options().link().sendWindowBytes());
    if (identity.self().side() == Side.RECEIVING) {
      addRemotes(identity.link().sending(), Side.SENDING, pool);
    }
    addRemotes(identity.link().receiving(), Side.RECEIVING, pool);
  }

  /** Returns the verifier of commit proofs, or null for a sender or if no keys are configured. */
  private static ProofVerifier proofs(EndpointIdentity identity) {
    Link link = identity.link();
    List<SigningCluster> signers = identity.options().signers();
    if (identity.self().side() == Side.SENDING) {
      return null;
    }
    if (!signers.isEmpty()) {
      return new ProofVerifier(link.sending().id(), signers);
    }
    if (link.toleratesByzantine() && identity.options().strategy() != Strategy.PICSOU) {
      LOG.warn(
          "link {}: replicas may be Byzantine (r > 0), but {} is not set: only the strategy PICSOU detects"
              + " entries that {} has not committed",
          link.id(),
          LinkKeys.SENDING_KEYS,
          link.sending().id());
    }
    return null;
  }

  private void addRemotes(Cluster cluster, Side side, OutboxPool pool) {
    for (Replica replica : cluster.replicas()) {
      Peer peer = new Peer(side, replica.id());
      if (!peer.equals(identity.self())) {
        String address =
            side == Side.SENDING || identity.usesLocalPlaces() ? "" : replica.address();
        Outbox outbox = new Outbox(identity.options().batching(), pool, acks);
        remotes.put(peer, new RemotePeer(peer, address, outbox));
      }
    }
  }

  /** Creates a dialer for each peer that this endpoint must dial. */
  public void dial(ChannelFactory channels, long nowNanos) {
    Peer self = identity.self();
    List<HostPorts> places =
        identity.usesLocalPlaces() ? identity.options().localPlaces() : identity.options().places();
    PeerAddressResolver dnsResolver = new DnsAddressResolver(places, driver);
    for (RemotePeer remote : remotes.values()) {
      Peer peer = remote.peer();
      if (peer.side() == Side.RECEIVING
          && (self.side() == Side.SENDING || peer.replica() < self.replica())) {
        PeerAddressResolver resolver =
            remote.address().isEmpty()
                ? dnsResolver
                : PeerAddressResolver.forConfiguredAddress(
                    identity.link().receiving(), peer.replica(), driver);
        dialers.add(new Dialer(remote, this, channels, resolver, nowNanos));
      }
    }
  }

  /** Creates the gRPC service through which peers dial this endpoint. The caller must serve it. */
  public ConnectionAcceptor createAcceptor() {
    acceptor = new ConnectionAcceptor(this, driver);
    return acceptor;
  }

  public EndpointIdentity identity() {
    return identity;
  }

  HandshakeValidator validator() {
    return validator;
  }

  /** Creates a session. Any thread may call this. */
  PeerSession newSession(PeerSession.Owner owner) {
    return new PeerSession(owner, driver, budget, proofs);
  }

  RemotePeer remote(Peer peer) {
    return remotes.get(peer);
  }

  /** Makes a session with a valid hello the current one of its peer. */
  void connected(RemotePeer remote, PeerSession session, Wire.Hello hello, long nowNanos) {
    compression.negotiate(session, hello);
    boolean hasRestarted = !remote.isIncarnation(hello.getIncarnation());
    if (hasRestarted) {
      admission.differences().onRestart(remote.peer());
    }
    if (remote.session() != null) {
      tailApprovals.onDisconnected(remote.peer()); // The old connection has died unnoticed.
    }
    remote.connected(session, hello);
    connections++;
    if (identity.self().side() == Side.SENDING) {
      ownEnd.onConnected(remote);
      copyTails.onConnected(remote.peer().replica(), hello);
    } else if (remote.peer().side() == Side.SENDING) {
      declaredEnds.onConnected(remote.peer().replica());
      tailApprovals.onSenderConnected(remote.peer().replica(), hasRestarted);
      if (!hello.getApprovesTails()) {
        // A sender of release 1.9.0 compares nothing.
        tailApprovals.onVerdict(remote.peer().replica(), CopyVerdict.APPROVAL);
      }
    } else {
      tailApprovals.onPeerConnected(remote.peer().replica());
    }
    listener.greeted(HandshakeValidator.peer(hello), hello.getVouches());
  }

  /** Records that a peer's connection has ended, or that an attempt to connect has failed. */
  void disconnected(RemotePeer remote, String reason, boolean misconfigured, long nowNanos) {
    boolean wasConnected = remote.session() != null;
    remote.disconnected(reason, misconfigured, nowNanos);
    if (wasConnected) {
      admission.onDisconnected(remote.peer(), nowNanos);
      copyTails.onDisconnected(remote.peer().replica());
      tailApprovals.onDisconnected(remote.peer());
      listener.disconnected(remote.peer(), nowNanos);
    }
  }

  /** Returns the batch with which a receiver answers the hello of a caller. */
  Wire.Batch helloReply(Peer caller) {
    Wire.Hello.Builder hello = identity.hello().toBuilder();
    if (caller.side() == Side.SENDING && !deliveredTail.isEmpty()) {
      LogTail tail = deliveredTail.tail();
      hello.setTailFirst(tail.first()).addAllTail(tail.checksums());
      hello.setChecksum(CopyVerdict.toWire(deliveredTail.checksumFor(caller.replica())));
      hello.setAwaitsVerdict(tailApprovals.awaitsVerdictOf(caller.replica()));
    }
    return admission.withFingerprint(Wire.Batch.newBuilder().setHello(hello).build());
  }

  public CopyTails copyTails() {
    return copyTails;
  }

  public DeliveredTail deliveredTail() {
    return deliveredTail;
  }

  public TailApprovals tailApprovals() {
    return tailApprovals;
  }

  public EndDeclaration ownEnd() {
    return ownEnd;
  }

  public DeclaredEnds declaredEnds() {
    return declaredEnds;
  }

  public SenderAdmission admission() {
    return admission;
  }

  public void send(Envelope envelope) {
    RemotePeer remote = remotes.get(envelope.peer());
    if (remote == null) {
      throw new IllegalStateException(identity.self() + " has no route to " + envelope.peer());
    }
    if (remote.add(envelope)) {
      busy.add(remote);
    }
  }

  /**
   * Handles a received batch. A receiver forwards every entry from a sender to all other receivers,
   * so it defers senders' batches while those receivers are congested. A deferred batch counts
   * against the inbound budget, which slows its sender down.
   */
  void received(PeerSession from, PeerSession.Inbound batch, long nowNanos) {
    RemotePeer remote = currentPeerOf(from);
    Status refusal = remote == null ? null : admission.admit(remote.peer(), batch, nowNanos);
    if (refusal != null) {
      from.abort(refusal, nowNanos);
    } else if (remote != null) {
      remote.recordActivity();
      if (batch.ping()) {
        from.send(Wire.Batch.getDefaultInstance());
      }
      if (from.peer().side() == Side.SENDING) {
        if (!admission.hold(from, batch)) {
          processOrDefer(from, batch, nowNanos);
        }
        return;
      }
    }
    process(from, batch, nowNanos);
  }

  private void processOrDefer(PeerSession from, PeerSession.Inbound batch, long nowNanos) {
    if (!deferred.isEmpty() || congested(nowNanos)) {
      deferred.add(new DeferredBatch(from, batch));
    } else {
      process(from, batch, nowNanos);
    }
  }

  /** Returns a monitor that reports the partly received batches of a session. */
  ArrivalMonitor monitor(PeerSession session) {
    return session.monitor(() -> driver.post(now -> arriving(session, now)));
  }

  /** Records that a batch is on its way from a peer, but cannot be handled yet. */
  void arriving(PeerSession from, long nowNanos) {
    RemotePeer remote = currentPeerOf(from);
    if (remote != null) {
      remote.recordActivity();
      // A report about a sender causes acknowledgments, so those reports are less frequent.
      if (remote.peer().side() == Side.RECEIVING
          || remote.mayReportArrival(ARRIVING_NANOS, nowNanos)) {
        listener.arriving(remote.peer(), nowNanos);
      }
    }
  }

  /** Returns the peer of a session, or null unless the session is that peer's current one. */
  private RemotePeer currentPeerOf(PeerSession session) {
    RemotePeer remote = session.peer() == null ? null : remotes.get(session.peer());
    return remote != null && remote.session() == session ? remote : null;
  }

  /** Handles a batch, or drops it if its session is no longer the peer's current one. */
  private void process(PeerSession from, PeerSession.Inbound batch, long nowNanos) {
    RemotePeer remote = currentPeerOf(from);
    if (remote != null) {
      batchesReceived++;
      bytesReceived += batch.wireBytes();
      if (remote.peer().side() == identity.self().side()) {
        bytesFromPeers += batch.wireBytes();
      } else if (remote.peer().side() == Side.SENDING) {
        compression.count(batch.bytes(), batch.wireBytes());
      }
      handle(remote.peer(), batch.content(), nowNanos);
      if (batch.verdict() != null && remote.peer().side() == Side.SENDING) {
        tailApprovals.onVerdict(remote.peer().replica(), batch.verdict());
      }
      if (batch.logEnd() != null) {
        onLogEnd(remote.peer(), batch.logEnd());
      }
    }
    from.handled(batch);
  }

  private void onLogEnd(Peer peer, Wire.LogEnd end) {
    if (identity.self().side() == Side.SENDING) {
      ownEnd.onAnswer(peer, end);
    } else if (peer.side() == Side.SENDING) {
      declaredEnds.onDeclaration(peer.replica(), end, admission.announcedBy(peer));
    }
  }

  private boolean answerEnd(int sender, Wire.LogEnd answer) {
    RemotePeer remote = remotes.get(Peer.sender(sender));
    boolean isReady = remote.session() != null && remote.session().ready();
    if (isReady) {
      remote.send(answer);
    }
    return isReady;
  }

  private void handle(Peer peer, BatchCodec.Decoded content, long nowNanos) {
    if (content.corrupt() > 0) {
      corrupt += content.corrupt();
      Evidence evidence = new Evidence(peer, Evidence.Rule.WRONG_PAYLOAD, 0);
      for (int i = 0; i < content.corrupt(); i++) {
        listener.report(evidence, content.problem());
      }
    }
    for (ProofVerifier.Breach breach : content.breaches()) {
      listener.report(
          new Evidence(peer, breach.rule(), breach.sequence()), "entry " + breach.sequence());
    }
    if (content.unjudged() > 0 && unjudged == 0) {
      LOG.warn(
          "{} sent entries that were signed under an epoch whose keys are not known; they are"
              + " refused until {} has them",
          peer,
          LinkKeys.EARLIER_KEYS);
    }
    unjudged += content.unjudged();
    for (Message message : content.messages()) {
      listener.handle(new Envelope(peer, content.epochs(), message), nowNanos);
    }
  }

  /**
   * Returns whether the queues to receivers are so long that no new entries should be accepted.
   *
   * <p>The endpoint pauses for receivers that are merely slow, because letting them fall behind and
   * catch up later costs everyone more. A receiver that stays congested may be faulty, so its
   * messages are dropped and repaired later. The pause is unlimited only if congested receivers
   * have a stake above u, or if the strategy repairs no losses. A Picsou receiver does not wait for
   * frozen peers, because it may be a quorum on its own.
   */
  public boolean congested(long nowNanos) {
    boolean skipsSlowPeers =
        identity.self().side() == Side.RECEIVING
            && identity.options().strategy() == Strategy.PICSOU;
    Cluster receiving = identity.link().receiving();
    Tally slow = new Tally(receiving);
    Tally waitedFor = new Tally(receiving);
    for (RemotePeer remote : busy) {
      boolean skipped = skipsSlowPeers && remote.isStuck(nowNanos);
      if (remote.congested() && !skipped && remote.peer().side() == Side.RECEIVING) {
        slow.add(remote.peer().replica());
      }
      boolean leftBehind = skipsSlowPeers && remote.isPersistentlySlow();
      if (remote.warrantsPause(nowNanos) && !leftBehind && remote.peer().side() == Side.RECEIVING) {
        waitedFor.add(remote.peer().replica());
      }
    }
    return waitedFor.isWorthAPause() || slow.stake() > (repairs() ? receiving.thresholds().u() : 0);
  }

  private boolean repairs() {
    return identity.options().strategy().repairs();
  }

  /**
   * Returns whether enough receivers are connected to start sending. After the grace period, the
   * stake of a QUACK is enough. During it, all but a stake of u are required, or all if the
   * strategy repairs no losses, so that a normal start does not look like message loss.
   */
  public boolean reachable(long quackStake) {
    Cluster receiving = identity.link().receiving();
    long stake = 0;
    for (RemotePeer remote : remotes.values()) {
      if (remote.session() != null) {
        stake += receiving.stake(remote.peer().replica());
      }
    }
    long mayBeMissing = repairs() ? receiving.thresholds().u() : 0;
    long required = receiving.totalStake() - mayBeMissing;
    return stake >= (inGracePeriod ? required : quackStake);
  }

  /**
   * Returns a diagnosis if a sender is connected to too few receivers for a QUACK, or else null.
   * Any thread may call this.
   */
  public String connectivityProblem(long quackStake) {
    Cluster receiving = identity.link().receiving();
    List<RemotePeer> connected = remotes.values().stream().filter(RemotePeer::isConnected).toList();
    long stake = connected.stream().mapToLong(each -> receiving.stake(each.peer().replica())).sum();
    if (stake >= quackStake) {
      return null;
    }
    boolean searches = receiving.replicas().stream().anyMatch(each -> each.address().isEmpty());
    return "the sender reaches too few receivers: %s of %s. Start the others, or check %s. %s"
        .formatted(
            connected.size(),
            receiving.size(),
            searches ? LinkKeys.PLACES : LinkKeys.replicas(Side.RECEIVING),
            connected.isEmpty()
                ? "An ingress must pass TLS through, and have a route for each name"
                : "Behind a load balancer, turn off session affinity, or give each receiver its own"
                    + " name or port");
  }

  /**
   * Returns a receiver's reason if so many have refused this sender's log that the others cannot
   * form a QUACK, or else null. Any thread may call this.
   */
  public String logRefusal(long quackStake) {
    Cluster receiving = identity.link().receiving();
    long stake = receiving.totalStake();
    for (RemotePeer remote : remotes.values()) {
      String refusal = remote.logRefusal();
      stake -= refusal == null ? 0 : receiving.stake(remote.peer().replica());
      if (stake < quackStake) {
        return refusal;
      }
    }
    return null;
  }

  /** Runs the timers for dialing, handshakes, waiting batches and the grace period. */
  public void run(long nowNanos) {
    admission.run(nowNanos, (session, batch) -> processOrDefer(session, batch, nowNanos));
    if (!deferred.isEmpty() && nowNanos - reportDeferredNanos >= 0) {
      reportDeferredNanos = nowNanos + ARRIVING_NANOS;
      for (DeferredBatch each : deferred) {
        if (each.batch().hasEntries() || each.session().hasUnreadBatch()) {
          arriving(each.session(), nowNanos);
        }
      }
    }
    for (Dialer dialer : dialers) {
      dialer.run(nowNanos);
    }
    if (acceptor != null) {
      acceptor.run(nowNanos);
    }
    if (inGracePeriod && nowNanos - graceEndNanos >= 0) {
      inGracePeriod = false;
      remotes.values().forEach(RemotePeer::stopQueueingIfDown);
    }
  }

  /** Writes queued messages, and handles deferred batches if that has relieved the congestion. */
  public void flush(long nowNanos) {
    do {
      busy.removeIf(remote -> !flush(remote, nowNanos));
    } while (processDeferred(nowNanos));
    ownEnd.update(inGracePeriod);
  }

  /** Returns whether the peer is still busy. */
  private boolean flush(RemotePeer remote, long nowNanos) {
    long sentBefore = remote.batchesSent();
    long droppedBefore = remote.dropped();
    long plainBefore = remote.plainBytesSent();
    long wireBefore = remote.wireBytesSent();
    boolean stillBusy = remote.flush(nowNanos);
    if (identity.self().side() == Side.SENDING) {
      compression.count(remote.plainBytesSent() - plainBefore, remote.wireBytesSent() - wireBefore);
    }
    batchesSent += remote.batchesSent() - sentBefore;
    dropped += remote.dropped() - droppedBefore;
    return stillBusy;
  }

  /**
   * Handles deferred batches in order until the network is congested. Returns whether it handled
   * any.
   */
  private boolean processDeferred(long nowNanos) {
    boolean processed = false;
    while (!deferred.isEmpty() && !congested(nowNanos)) {
      DeferredBatch next = deferred.poll();
      process(next.session(), next.batch(), nowNanos);
      processed = true;
    }
    return processed;
  }

  /** Returns the nanoseconds until the next timer is due. */
  public long idleNanos(long nowNanos) {
    long idle = inGracePeriod ? until(graceEndNanos, nowNanos) : Long.MAX_VALUE;
    idle = Math.min(idle, admission.idleNanos(nowNanos));
    if (!deferred.isEmpty()) {
      idle = Math.min(idle, until(reportDeferredNanos, nowNanos));
    }
    if (acceptor != null) {
      idle = Math.min(idle, until(acceptor.deadlineNanos(), nowNanos));
    }
    for (Dialer dialer : dialers) {
      idle = Math.min(idle, until(dialer.deadlineNanos(), nowNanos));
    }
    for (RemotePeer remote : busy) {
      idle = Math.min(idle, until(remote.deadlineNanos(nowNanos), nowNanos));
    }
    return idle;
  }

  /**
   * Returns the time until a deadline. {@link Long#MAX_VALUE} stands for no deadline, in both
   * argument and result.
   */
  public static long until(long deadlineNanos, long nowNanos) {
    return deadlineNanos == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, deadlineNanos - nowNanos);
  }

  public NetworkCounters counters(long evidence) {
    return new NetworkCounters(
        batchesSent,
        batchesReceived,
        bytesReceived,
        bytesFromPeers,
        dropped,
        corrupt,
        evidence,
        connections,
        acceptor == null ? 0 : acceptor.refusals());
  }

  /** Any thread may call this. */
  public LinkCompression.Metrics compressionMetrics() {
    return compression.metrics();
  }

  /** Returns whether any sender has ever been connected. Any thread may call this. */
  public boolean hasMetSender() {
    return remotes.values().stream()
        .anyMatch(remote -> remote.peer().side() == Side.SENDING && remote.wasEverConnected());
  }

  /** Returns all peers. Any thread may call this and read their metrics. */
  public Collection<RemotePeer> remotes() {
    return remotes.values();
  }

  /** Returns one line of status per peer. Any thread may call this. */
  public String status() {
    return remotes.values().stream().map(RemotePeer::status).collect(Collectors.joining("\n"));
  }

  /** Closes every stream without waiting. */
  public void close(Status status) {
    dialers.forEach(Dialer::close);
    remotes.values().forEach(remote -> remote.close(status));
  }

  /** Waits up to a second until the outgoing connections have released their resources. */
  public void awaitClosed() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    for (Dialer dialer : dialers) {
      dialer.awaitClosed(end - System.nanoTime());
    }
  }
}
