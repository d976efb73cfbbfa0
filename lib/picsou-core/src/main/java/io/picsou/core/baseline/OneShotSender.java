package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.half.AbstractSender;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.schedule.Schedule;
import io.picsou.core.schedule.Stripes;

/**
 * The sender of one-shot (docs/protocol.md, section 11). It sends its stripes once to its partner,
 * receiver {@code self mod n}. There are no acknowledgments, so an entry is done when it is handed
 * to the transport. {@link #quacked} therefore equals {@link #offered}, no window ever fills, and
 * only the transport applies backpressure.
 */
public final class OneShotSender extends AbstractSender {
  private final int partner;
  private final Stripes stripes;
  private final Schedule schedule;
  private long offered;

  /**
   * The last entry that this sender has sent. Earlier entries were sent too, or belong to other
   * senders.
   */
  private long sent;

  /**
   * @param self this replica's id in the sending cluster
   * @param after everything up to this sequence is done; the stream continues after it
   */
  public OneShotSender(Link link, int self, LinkOptions options, long after) {
    super(link, self);
    this.partner = self % link.receiving().size();
    this.stripes = new Stripes(options.stripe(), options.stripeBytes());
    this.schedule = new Schedule(link);
    this.offered = after;
    this.sent = after;
  }

  @Override
  public boolean offer(Frame run, long nowNanos) {
    if (run.first() != offered + 1) {
      throw new IllegalArgumentException(
          run + " offered where entry " + (offered + 1) + " belongs");
    }
    run.cut(
        stripes::stripe,
        stripes::remainingInStripe,
        (piece, stripe) -> {
          if (schedule.sender(stripe) == self) {
            send(partner, piece, false, sent);
            sent = piece.last();
          }
        });
    offered = run.last();
    return true;
  }

  /** Receivers never send messages to a one-shot sender. */
  @Override
  protected boolean onMessage(Peer peer, Message message, long nowNanos) {
    return false;
  }

  @Override
  public void tick(long nowNanos) {}

  @Override
  public long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  @Override
  public long offered() {
    return offered;
  }

  @Override
  public long quacked() {
    return offered;
  }

  @Override
  public long historyWanted() {
    return 0;
  }

  @Override
  public void history(Frame run, long nowNanos) {}
}
