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
import java.util.ArrayDeque;

/**
 * The base class of all senders and receivers. It rejects messages from other epochs and unknown
 * replicas, and queues outgoing messages and evidence.
 */
public abstract class AbstractProtocol implements Protocol {
  /** Bounds the evidence queue, because a Byzantine replica can cause any amount of evidence. */
  public static final int EVIDENCE_LIMIT = 256;

  protected final int self;

  /** The outgoing messages, which {@link #poll} returns. */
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

  /** Switches to the next configuration, and drops outgoing messages that were not polled yet. */
  protected final void switchConfiguration(Link next) {
    link.requireSuccessor(next);
    Cluster cluster = selfPeer.side().of(next);
    if (self >= cluster.size()) {
      throw new IllegalArgumentException(selfPeer + " is not a member of epoch " + cluster.epoch());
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
      return;
    }
    boolean isOtherMember = !peer.equals(selfPeer) && peer.replica() < peer.side().of(link).size();
    boolean handled = isOtherMember && onMessage(peer, envelope.message(), nowNanos);
    if (!handled) {
      recordEvidence(peer, Evidence.Rule.WRONG_ROLE, 0);
    }
  }

  /**
   * Handles a message from a member of the current epoch. Returns false if a replica in its role
   * never sends such a message.
   */
  protected abstract boolean onMessage(Peer peer, Message message, long nowNanos);

  protected final void transmit(Peer peer, Message message) {
    out.add(new Envelope(peer, epochs, message));
  }

  /** Records that a replica has violated a protocol rule. */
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
