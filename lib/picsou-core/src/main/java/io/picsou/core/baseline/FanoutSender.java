package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.half.AbstractSender;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.core.protocol.Side;
import java.util.function.IntPredicate;

/**
 * The sender of all-to-all and of leader-to-leader (docs/protocol.md, section 11). In all-to-all,
 * every sender streams the log to every receiver. In leader-to-leader, only sender 0 streams it, to
 * receiver 0. In both, every sender computes the QUACK from the receivers' acknowledgments.
 */
public class FanoutSender extends AbstractSender {
  /** The leader of each cluster, in strategies with a fixed leader. */
  static final int LEADER = 0;

  final Fanout fanout;

  FanoutSender(Link link, int self, LinkOptions options, long after, IntPredicate streamed) {
    super(link, self);
    this.fanout =
        new Fanout(link.receiving(), link.sending().size(), options, after, streamed, new Output());
  }

  /** A sender of all-to-all; everything up to {@code after} is QUACKed already. */
  public static SenderProtocol allToAll(Link link, int self, LinkOptions options, long after) {
    return new FanoutSender(link, self, options, after, receiver -> true);
  }

  /** A sender of leader-to-leader; everything up to {@code after} is QUACKed already. */
  public static SenderProtocol leader(Link link, int self, LinkOptions options, long after) {
    return new FanoutSender(
        link, self, options, after, receiver -> self == LEADER && receiver == LEADER);
  }

  @Override
  public boolean offer(Frame run, long nowNanos) {
    return !fanout.isPaused(nowNanos) && fanout.append(run, nowNanos);
  }

  @Override
  protected final boolean onMessage(Peer peer, Message message, long nowNanos) {
    int receiver = peer.replica();
    if (peer.side() != Side.RECEIVING) {
      return false;
    } else if (message instanceof Message.Acknowledge acknowledge) {
      acksReceived++;
      fanout.onAck(receiver, acknowledge.ack(), nowNanos);
    } else if (message instanceof Message.Fetch fetch) {
      fanout.onFetch(receiver, fetch, nowNanos);
    } else {
      return onOtherMessage(receiver, message);
    }
    return true;
  }

  /**
   * Handles a message that is specific to a subclass. Returns false if a receiver never sends such
   * a message.
   */
  boolean onOtherMessage(int receiver, Message message) {
    return false;
  }

  @Override
  public void tick(long nowNanos) {
    fanout.tick(nowNanos);
  }

  @Override
  public long nextDeadlineNanos() {
    return fanout.nextDeadlineNanos();
  }

  @Override
  public long offered() {
    return fanout.offered();
  }

  @Override
  public long quacked() {
    return fanout.quacked();
  }

  @Override
  public long historyWanted() {
    return fanout.historyWanted();
  }

  @Override
  public void history(Frame run, long nowNanos) {
    long before = entriesResent;
    fanout.history(run);
    entriesFromHistory += entriesResent - before;
  }

  final void send(int receiver, Frame frame, boolean resend) {
    entriesResent += resend ? frame.count() : 0;
    send(receiver, frame, resend, quacked());
  }

  private final class Output implements Fanout.Output {
    @Override
    public void send(int receiver, Frame frame, boolean resend) {
      FanoutSender.this.send(receiver, frame, resend);
    }

    @Override
    public void probe(int receiver) {
      FanoutSender.this.probe(receiver);
    }
  }
}
