package io.picsou.transport.peer;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.FingerprintTally;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.Wire;
import io.picsou.transport.handshake.EndpointIdentity;
import io.picsou.transport.handshake.HandshakeValidator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which log a sender may deliver (docs/protocol.md, "Fingerprints"). It announces this
 * endpoint's fingerprint. At a receiver, it also refuses the replicas of other logs, and holds the
 * batches of a sender until the {@link FingerprintTally} has decided about its log.
 *
 * <p>Held batches count against the inbound budget, which bounds them. Only the driver thread may
 * use this class, unless a method says otherwise.
 */
public final class SenderAdmission {
  /** For how many connect timeouts a minority of senders waits for the others' fingerprints. */
  private static final int MAJORITY_TIMEOUTS = 3;

  /** A shorter wait is normal, because senders never read their logs at the same moment. */
  private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Logger LOG = LoggerFactory.getLogger(SenderAdmission.class);

  private final EndpointIdentity identity;
  private final long timeoutNanos;
  private final Map<Peer, RemotePeer> remotes;
  private final FingerprintTally tally;
  private final LogDifferences differences;
  private final Map<PeerSession, List<PeerSession.Inbound>> held = new LinkedHashMap<>();

  /** The fingerprint of the log that this endpoint sends or delivers. */
  private volatile LogFingerprint fingerprint = LogFingerprint.UNKNOWN;

  /** The adopted fingerprint with which the connected senders were last compared. */
  private LogFingerprint enforced = LogFingerprint.UNKNOWN;

  private volatile String copyDifference;

  private volatile int sendersHeld;

  /** When the current wait is logged, or {@link Long#MAX_VALUE} if there is nothing to log. */
  private long warnAtNanos = Long.MAX_VALUE;

  SenderAdmission(EndpointIdentity identity, Map<Peer, RemotePeer> remotes) {
    this.timeoutNanos =
        MAJORITY_TIMEOUTS * identity.options().connection().connectTimeout().toNanos();
    this.identity = identity;
    this.remotes = remotes;
    this.tally = new FingerprintTally(identity.link(), timeoutNanos);
    this.differences = new LogDifferences(identity.link());
  }

  /** Any thread may call this. */
  public LogFingerprint fingerprint() {
    return fingerprint;
  }

  /** See {@link FingerprintTally#continueCopy}. Call this before the driver starts. */
  public void continueCopy(LogFingerprint copy) {
    tally.continueCopy(copy);
  }

  /**
   * Returns where the senders' log differs from the copy, once enough of them agree on that, and
   * otherwise null. Any thread may call this.
   */
  public String copyDifference() {
    return copyDifference;
  }

  /** Sets the fingerprint of this endpoint's log, and sends it to all receivers if it has grown. */
  public void announce(LogFingerprint own) {
    if (!own.equals(fingerprint)) {
      fingerprint = own;
      remotes.values().stream()
          .filter(remote -> remote.peer().side() == Side.RECEIVING)
          .forEach(remote -> remote.announce(own));
    }
  }

  /** Adds this endpoint's fingerprint to the hello of a batch. */
  Wire.Batch withFingerprint(Wire.Batch hello) {
    Wire.Batch.Builder batch = hello.toBuilder();
    batch.getHelloBuilder().setFingerprint(ByteString.copyFrom(fingerprint.toBytes()));
    return batch.build();
  }

  /** Returns the status with which to refuse a valid hello because of its log, or null. */
  Status admit(Wire.Hello hello, long nowNanos) {
    return admit(
        HandshakeValidator.peer(hello),
        LogFingerprint.fromBytes(hello.getFingerprint().asReadOnlyByteBuffer()),
        nowNanos);
  }

  /** Returns the status with which to end a connection at this batch, or null. */
  Status admit(Peer peer, PeerSession.Inbound batch, long nowNanos) {
    Status refusal = admit(peer, batch.fingerprint(), nowNanos);
    return refusal == null && isRejected(peer) ? refuse(peer, tally.announcedBy(peer)) : refusal;
  }

  private Status admit(Peer peer, LogFingerprint theirs, long nowNanos) {
    if (identity.self().side() == Side.SENDING) {
      return null;
    }
    if (tally.admit(peer, theirs, nowNanos)) {
      announce(tally.adopted());
      return null;
    }
    LogFingerprint other = tally.otherLogThanCopy();
    if (other != null) {
      copyDifference = tally.required().describeDifference(other);
    }
    return refuse(peer, theirs);
  }

  private boolean isRejected(Peer peer) {
    return peer.side() == Side.SENDING && tally.isRejected(peer.replica());
  }

  private Status refuse(Peer peer, LogFingerprint theirs) {
    LogFingerprint own = tally.required();
    return Status.FAILED_PRECONDITION.withDescription(
        differences.onRefused(peer, own.differsWithin(theirs), own.describeDifference(theirs)));
  }

  /** Keeps a sender's batch if its log is undecided. Returns whether it has kept the batch. */
  boolean hold(PeerSession from, PeerSession.Inbound batch) {
    int sender = from.peer().replica();
    if (batch.hasEntries()) {
      tally.onEntries(sender);
    }
    if (!held.containsKey(from) && !tally.mustWait(sender)) {
      return false;
    }
    held.computeIfAbsent(from, session -> new ArrayList<>()).add(batch);
    return true;
  }

  void onDisconnected(Peer peer, long nowNanos) {
    if (peer.side() == Side.SENDING) {
      tally.onDisconnected(peer.replica(), nowNanos);
    }
  }

  /**
   * Disconnects the senders of other logs, and releases the batches that have waited for that.
   *
   * @param released also takes the batches of sessions that have ended
   */
  void run(long nowNanos, BiConsumer<PeerSession, PeerSession.Inbound> released) {
    tally.tick(nowNanos);
    if (!tally.adopted().equals(enforced)) {
      enforced = tally.adopted();
      announce(enforced);
      for (RemotePeer remote : remotes.values()) {
        if (remote.session() != null && isRejected(remote.peer())) {
          remote.session().abort(refuse(remote.peer(), tally.announcedBy(remote.peer())), nowNanos);
        }
      }
    }
    for (PeerSession session : List.copyOf(held.keySet())) {
      boolean hasEnded = remotes.get(session.peer()).session() != session;
      if (hasEnded || !tally.mustWait(session.peer().replica())) {
        held.remove(session).forEach(batch -> released.accept(session, batch));
      }
    }
    reportWait(nowNanos);
  }

  private void reportWait(long nowNanos) {
    if (held.isEmpty()) {
      warnAtNanos = Long.MAX_VALUE;
    } else if (sendersHeld == 0) {
      warnAtNanos = nowNanos + WARN_AFTER_NANOS;
    } else if (PeerNetwork.until(warnAtNanos, nowNanos) == 0) {
      warnAtNanos = Long.MAX_VALUE;
      LOG.warn(
          "{} of link {} holds back the entries of {} until a majority of the senders has identified the log."
              + " Start any sender that is down. Unless the logs differ, the wait ends after {} ms",
          identity.self(),
          identity.link().id(),
          held.keySet().stream()
              .map(each -> each.peer().toString())
              .collect(Collectors.joining(" and ")),
          TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
    }
    sendersHeld = held.size();
  }

  LogFingerprint announcedBy(Peer peer) {
    return tally.announcedBy(peer);
  }

  /** Returns the number of senders whose batches are held. Any thread may call this. */
  public int sendersHeld() {
    return sendersHeld;
  }

  /** Returns the fingerprint that senders must match. */
  public LogFingerprint required() {
    return tally.required();
  }

  /** Returns the nanoseconds until {@link #run} is due, or {@link Long#MAX_VALUE}. */
  long idleNanos(long nowNanos) {
    return Math.min(
        PeerNetwork.until(tally.deadlineNanos(), nowNanos),
        PeerNetwork.until(warnAtNanos, nowNanos));
  }

  /** Returns the senders that wait because their fingerprints contradict each other, or null. */
  public Dispute tie() {
    return tally.tie();
  }

  public LogDifferences differences() {
    return differences;
  }
}
