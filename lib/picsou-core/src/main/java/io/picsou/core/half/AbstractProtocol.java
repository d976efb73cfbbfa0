package io.picsou.core.half;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.EpochCounters;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Protocol;
import io.picsou.core.protocol.Side;
import java.util.ArrayDeque;

/** Outgoing messages, epochs and evidence, which are the same for every replica and strategy. */
public abstract class AbstractProtocol implements Protocol {
  /** Limit for evidence that nobody has polled yet, because a liar may produce any amount. */
  public static final int EVIDENCE_LIMIT = 256;

  protected final int self;

  /** What {@link #poll} returns next. */
  protected final ArrayDeque<Envelope> out = new ArrayDeque<>();

  protected Link link;
  private final Peer selfPeer;
  private final ArrayDeque<Evidence> evidence = new ArrayDeque<>();
  private Epochs epochs;
  private EpochCounters otherEpochs = EpochCounters.ZERO;

  protected AbstractProtocol(Link link, Peer selfPeer) {
    this.link = link;
    this.selfPeer = selfPeer;
    this.self = selfPeer.replica();
    this.epochs = Epochs.of(link);
  }

  /** Takes the next configuration over, and drops messages that were not polled. */
  protected final void switchConfiguration(Link next) {
    link.requireSuccessor(next);
    Cluster cluster = cluster(next, selfPeer.side());
    if (self >= cluster.size()) {
      throw new IllegalArgumentException(selfPeer + " is no member of epoch " + cluster.epoch());
    }
    link = next;
    epochs = Epochs.of(next);
    out.clear();
  }

  @Override
  public void handle(Envelope envelope, long nowNanos) {
    Peer peer = envelope.peer();
    if (!envelope.epochs().equals(epochs)) {
      otherEpochs = otherEpochs.plus(envelope.epochs(), epochs);
    } else if (peer.equals(selfPeer)
        || peer.replica() >= cluster(link, peer.side()).size()
        || !onMessage(peer, envelope.message(), nowNanos)) {
      recordEvidence(peer, Evidence.Rule.WRONG_ROLE, 0);
    }
  }

  /** One of the two clusters of a link. */
  protected static Cluster cluster(Link link, Side side) {
    return side == Side.SENDING ? link.sending() : link.receiving();
  }

  /** Takes in what a member of this epoch sent; false for a message that its role does not send. */
  protected abstract boolean onMessage(Peer peer, Message message, long nowNanos);

  protected final void transmit(Peer peer, Message message) {
    out.add(new Envelope(peer, epochs, message));
  }

  /** Notes that a peer broke a rule. */
  protected final void recordEvidence(Peer peer, Evidence.Rule rule, long sequence) {
    if (evidence.size() < EVIDENCE_LIMIT) {
      evidence.add(new Evidence(peer, rule, sequence));
    }
  }

  @Override
  public final Envelope poll() {
    return out.poll();
  }

  @Override
  public final Evidence pollEvidence() {
    return evidence.poll();
  }

  @Override
  public final EpochCounters epochCounters() {
    return otherEpochs;
  }
}
