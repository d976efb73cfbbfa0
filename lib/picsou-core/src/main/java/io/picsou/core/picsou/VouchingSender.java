package io.picsou.core.picsou;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.half.AbstractSender;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.VouchBuilder;
import java.util.BitSet;
import java.util.List;

/**
 * The part of a sender that vouches for entries where replicas may lie (docs/protocol.md, section
 * 4).
 */
abstract class VouchingSender extends AbstractSender {
  /** Receivers that do not want anybody to vouch: of another release, or with commit proofs. */
  private final BitSet deaf = new BitSet();

  private VouchBuilder voucher;

  /** How long it gathers news, as receivers do with theirs: each message costs something. */
  private final long pauseNanos;

  private long newsAtNanos;

  VouchingSender(Link link, int self, LinkOptions options) {
    super(link, self);
    this.pauseNanos = options.ackInterval().toNanos();
  }

  /** Starts under a configuration. */
  final void beginVouching() {
    voucher = VouchBuilder.of(link.sending(), self, this::tell);
  }

  @Override
  public final void greeted(Peer peer, boolean vouches) {
    if (peer.side() == Side.RECEIVING) {
      deaf.set(peer.replica(), !vouches);
    }
  }

  /** Vouches for the next entries of the log where replicas may lie. */
  final void vouch(Frame run, long nowNanos) {
    if (link.toleratesLies() && deaf.cardinality() < link.receiving().size()) {
      newsAtNanos = voucher.hasPending() ? newsAtNanos : nowNanos + pauseNanos;
      voucher.add(run, nowNanos);
    }
  }

  /** Vouches for all that it was offered since the last time, once it is time. */
  final void tellReceivers(long nowNanos) {
    if (nowNanos - newsAtNanos >= 0) {
      voucher.flush();
    }
  }

  final long newsDeadlineNanos() {
    return voucher.hasPending() ? newsAtNanos : Long.MAX_VALUE;
  }

  private void tell(Message.Vouch vouch) {
    for (int receiver = 0; receiver < link.receiving().size(); receiver++) {
      if (!deaf.get(receiver)) {
        transmit(Peer.receiver(receiver), vouch);
      }
    }
  }

  /** A receiver has a question about entries. */
  final void asked(long nowNanos) {
    voucher.onRequest(nowNanos);
  }

  /** Vouches for entries that a receiver has asked about. */
  final void vouchAgain(int receiver, List<Frame> entries) {
    long last = entries.get(entries.size() - 1).last();
    Message.Doubt doubt = new Message.Doubt(entries.get(0).first(), last);
    Peer peer = Peer.receiver(receiver);
    VouchBuilder answer = VouchBuilder.answering(doubt, vouch -> transmit(peer, vouch));
    entries.forEach(part -> answer.add(part, 0));
    answer.flush();
  }
}
