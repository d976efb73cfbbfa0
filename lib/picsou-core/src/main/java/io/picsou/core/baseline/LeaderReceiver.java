package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverProtocol;
import java.util.TreeMap;

/**
 * The receiving leader of leader-to-leader (docs/protocol.md, section 11). It gets the log from the
 * sending leader, and streams it to each peer with a separate window. It delivers an entry only
 * after appending it to those streams, so that a quorum of slow peers slows down the link instead
 * of filling memory. If a peer needs entries that this leader has discarded, it fetches them from
 * the sending leader.
 */
public final class LeaderReceiver extends BaselineReceiver {
  private final Fanout forwards;
  private final long maxPauseNanos;
  private final long maxEarlyBytes;

  /** Fetched frames that have overtaken the one that is needed next. */
  private final TreeMap<Long, Frame> early = new TreeMap<>();

  private long earlyBytes;
  private long requested;
  private long requestedAtNanos;
  private long pauseNanos;

  private LeaderReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, self, options, delivered);
    this.maxPauseNanos = options.maxReorderWindow().toNanos();
    this.maxEarlyBytes = options.sendWindowBytes();
    this.forwards =
        new Fanout(
            link.receiving(),
            link.receiving().size(),
            options,
            delivered,
            peer -> peer != self,
            new Output());
    forwards.onAck(self, ack(), 0);
  }

  /** A receiver of leader-to-leader; everything up to {@code delivered} was delivered before. */
  public static ReceiverProtocol of(Link link, int self, LinkOptions options, long delivered) {
    return self == FanoutSender.LEADER
        ? new LeaderReceiver(link, self, options, delivered)
        : new FollowerReceiver(link, self, options, delivered);
  }

  @Override
  boolean onSenderMessage(int sender, Message message, long nowNanos) {
    if (message instanceof Message.Data data) {
      if (sender != FanoutSender.LEADER) {
        return false;
      }
      onHistory(data.frame());
    }
    return super.onSenderMessage(sender, message, nowNanos);
  }

  /** Passes fetched entries on in order. Dropping reordered ones would cost a request for each. */
  private void onHistory(Frame frame) {
    forwards.history(frame);
    if (forwards.historyWanted() == 0) {
      early.clear();
      earlyBytes = 0;
      return;
    }
    if (early.putIfAbsent(frame.first(), frame) == null) {
      earlyBytes += frame.sizeBytes();
    }
    while (!early.isEmpty() && early.firstKey() <= forwards.historyWanted()) {
      Frame next = early.pollFirstEntry().getValue();
      earlyBytes -= next.sizeBytes();
      forwards.history(next);
    }
    while (earlyBytes > maxEarlyBytes) {
      earlyBytes -= early.pollLastEntry().getValue().sizeBytes();
    }
  }

  @Override
  boolean onPeerMessage(int peer, Message message, long nowNanos) {
    if (message instanceof Message.Acknowledge acknowledge) {
      forwards.onAck(peer, acknowledge.ack(), nowNanos);
      return true;
    }
    return false;
  }

  @Override
  public Frame deliver() {
    Frame next = store.find(store.delivered() + 1);
    return next == null || next.last() > forwards.offered() ? null : super.deliver();
  }

  @Override
  public void durable(long sequence, long nowNanos) {
    super.durable(sequence, nowNanos);
    forwards.onAck(self, ack(), nowNanos);
  }

  @Override
  long runExtraTimers(long nowNanos) {
    boolean room = true;
    for (Frame run = next(); run != null && room; run = next()) {
      room = forwards.append(run.slice(forwards.offered() + 1, run.last()), nowNanos);
    }
    forwards.tick(nowNanos);
    return Math.min(forwards.nextDeadlineNanos(), requestHistory(nowNanos));
  }

  /** Returns the next frame that is not yet appended to the peers' streams, or null. */
  private Frame next() {
    return forwards.offered() < store.held() ? store.find(forwards.offered() + 1) : null;
  }

  /**
   * Fetches history with exponential backoff. Repeated responses to the same request would fill a
   * slow path and delay the next response.
   */
  private long requestHistory(long nowNanos) {
    long wanted = forwards.historyWanted();
    if (wanted == 0) {
      return Long.MAX_VALUE;
    }
    boolean isNewRequest = wanted != requested;
    if (isNewRequest || nowNanos - requestedAtNanos >= pauseNanos) {
      pauseNanos = isNewRequest ? forwards.timeoutNanos() : Math.min(maxPauseNanos, 2 * pauseNanos);
      requested = wanted;
      requestedAtNanos = nowNanos;
      fetch(Peer.sender(FanoutSender.LEADER), wanted, forwards.offered(), ack());
    }
    return requestedAtNanos + pauseNanos;
  }

  private final class Output implements Fanout.Output {
    @Override
    public void send(int peer, Frame frame, boolean resend) {
      forward(peer, frame, ack());
    }

    @Override
    public void probe(int peer) {
      if (peer != self) {
        transmit(Peer.receiver(peer), new Message.Probe(forwards.quacked(), forwards.offered()));
      }
    }
  }
}
