package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;

/**
 * The receiver of OTU (docs/protocol.md, section 11). It forwards new entries from the leader to
 * every peer, and requests missing entries from senders.
 */
public final class OtuReceiver extends BaselineReceiver {
  private final ResendRequests requests;
  private final ResendRequests.Output output = new Requests();
  private final long pauseNanos;

  /** Whether the entries of the message that is being handled should be forwarded. */
  private boolean forwarding;

  private long viewSentAtNanos;
  private boolean viewSent;

  /**
   * @param self this replica's id in the receiving cluster
   * @param delivered everything up to this sequence was delivered before, durably
   */
  public OtuReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, self, options, delivered);
    this.requests = new ResendRequests(link, options, store);
    this.pauseNanos = options.minReorderWindow().toNanos();
  }

  @Override
  boolean onSenderMessage(int sender, Message message, long nowNanos) {
    if (message instanceof Message.Probe probe) {
      requests.onOffered(sender, probe.offered());
    } else if (message instanceof Message.Data data && !data.resend()) {
      forwarding = true;
      requests.onLeaderActivity(nowNanos);
      sendViewIfStale(sender, nowNanos);
    }
    boolean known = super.onSenderMessage(sender, message, nowNanos);
    forwarding = false;
    return known;
  }

  /**
   * Sends the current view to a sender that wrongly acts as the leader, for example after its
   * restart.
   */
  private void sendViewIfStale(int sender, long nowNanos) {
    boolean sentRecently = viewSent && nowNanos - viewSentAtNanos < pauseNanos;
    if (sender != requests.leader() && !sentRecently) {
      viewSent = true;
      viewSentAtNanos = nowNanos;
      transmit(Peer.sender(sender), new Message.View(requests.view()));
    }
  }

  @Override
  boolean onPeerMessage(int peer, Message message, long nowNanos) {
    if (message instanceof Message.Forward forward) {
      requests.onHeld(peer, forward.ack().held());
      requests.onLeaderActivity(nowNanos);
      addForwarded(forward.frame());
      return true;
    }
    return false;
  }

  @Override
  void onNew(Frame part) {
    if (!forwarding) {
      return;
    }
    Ack mine = ack();
    for (int peer = 0; peer < link.receiving().size(); peer++) {
      if (peer != self) {
        forward(peer, part, mine);
      }
    }
  }

  @Override
  boolean hasMissingEntries() {
    return requests.hasMissingEntries();
  }

  @Override
  long runExtraTimers(long nowNanos) {
    return requests.run(nowNanos, output);
  }

  private final class Requests implements ResendRequests.Output {
    @Override
    public void fetch(int sender, long first, long last) {
      OtuReceiver.this.fetch(Peer.sender(sender), first, last, ack());
    }

    @Override
    public void requestView(long view) {
      for (int sender = 0; sender < link.sending().size(); sender++) {
        transmit(Peer.sender(sender), new Message.View(view));
      }
    }
  }
}
