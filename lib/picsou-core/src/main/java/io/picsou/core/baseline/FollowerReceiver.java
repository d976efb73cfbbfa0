package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.quack.AckPacer;

/**
 * A receiver of leader-to-leader other than the leader (docs/protocol.md, section 11). It gets all
 * entries from the receiving leader, and acknowledges both to it and to the senders.
 */
final class FollowerReceiver extends BaselineReceiver {
  private final AckPacer leaderAcks;

  FollowerReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, self, options, delivered);
    this.leaderAcks = pacer(1, options);
  }

  @Override
  boolean onSenderMessage(int sender, Message message, long nowNanos) {
    return message instanceof Message.Probe && super.onSenderMessage(sender, message, nowNanos);
  }

  @Override
  boolean onPeerMessage(int peer, Message message, long nowNanos) {
    if (peer != FanoutSender.LEADER) {
      return false;
    } else if (message instanceof Message.Forward forward) {
      addForwarded(forward.frame());
    } else if (message instanceof Message.Probe) {
      acknowledge(Peer.receiver(peer));
    } else {
      return false;
    }
    return true;
  }

  @Override
  protected void onStateChanged() {
    super.onStateChanged();
    leaderAcks.changed();
  }

  @Override
  long runExtraTimers(long nowNanos) {
    if (leaderAcks.poll(nowNanos, hasMissingEntries()) >= 0) {
      acknowledge(Peer.receiver(FanoutSender.LEADER));
    }
    return leaderAcks.deadlineNanos(nowNanos, hasMissingEntries());
  }
}
