package io.picsou.core.picsou;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.VouchBuilder;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends the digests with which a {@link PicsouSender} vouches for the entries of its log
 * (docs/protocol.md, "Vouching"). It vouches without a request only if the link tolerates Byzantine
 * replicas.
 */
final class SenderVouching {
  private final int self;
  private final BiConsumer<Peer, Message> output;

  /** How long digests are batched, because every message has a fixed cost. */
  private final long lingerNanos;

  /** Receivers that want no digests, because they verify commit proofs. */
  private final BitSet optedOut = new BitSet();

  private Link link;
  private VouchBuilder builder;
  private long flushAtNanos;

  SenderVouching(int self, LinkOptions options, BiConsumer<Peer, Message> output) {
    this.self = self;
    this.output = output;
    this.lingerNanos = options.ackInterval().toNanos();
  }

  /** Starts with a configuration of the link, and discards unsent digests. Call this first. */
  void reset(Link link) {
    this.link = link;
    this.builder = VouchBuilder.of(link.sending(), self, this::broadcast);
  }

  /** Records whether a receiver wants digests, as it announced in its handshake. */
  void onHandshake(Peer peer, boolean vouches) {
    if (peer.side() == Side.RECEIVING) {
      optedOut.set(peer.replica(), !vouches);
    }
  }

  /** Adds the next entries of the log to the current batch of digests. */
  void onOffered(Frame run, long nowNanos) {
    if (link.toleratesByzantine() && optedOut.cardinality() < link.receiving().size()) {
      if (!builder.hasPending()) {
        flushAtNanos = nowNanos + lingerNanos;
      }
      builder.add(run);
    }
  }

  /** Sends the current batch if it is due. */
  void tick(long nowNanos) {
    if (nowNanos - flushAtNanos >= 0) {
      builder.flush();
    }
  }

  /** Returns when {@link #tick} is due, or {@link Long#MAX_VALUE} if there is nothing to send. */
  long deadlineNanos() {
    return builder.hasPending() ? flushAtNanos : Long.MAX_VALUE;
  }

  /**
   * Returns a consumer of old entries that sends one receiver this sender's share of their digests.
   */
  Consumer<Frame> forCatchUp(int receiver) {
    Peer peer = Peer.receiver(receiver);
    VouchBuilder old = VouchBuilder.of(link.sending(), self, vouch -> output.accept(peer, vouch));
    return entries -> {
      if (link.toleratesByzantine() && !optedOut.get(receiver)) {
        old.add(entries);
        old.flush();
      }
    };
  }

  /** Sends one receiver the digests of consecutive entries that it has asked about. */
  void answer(int receiver, List<Frame> entries) {
    long last = entries.get(entries.size() - 1).last();
    Message.Doubt request = new Message.Doubt(entries.get(0).first(), last);
    Peer peer = Peer.receiver(receiver);
    VouchBuilder answer = VouchBuilder.answering(request, vouch -> output.accept(peer, vouch));
    entries.forEach(answer::add);
    answer.flush();
  }

  private void broadcast(Message.Vouch vouch) {
    for (int receiver = 0; receiver < link.receiving().size(); receiver++) {
      if (!optedOut.get(receiver)) {
        output.accept(Peer.receiver(receiver), vouch);
      }
    }
  }
}
