package io.picsou.core.picsou;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.pace.SenderActivityTracker;
import io.picsou.core.pace.UnconfirmedClaimTimer;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.quack.AckPacer;
import io.picsou.core.quack.Backfill;
import java.util.Arrays;
import java.util.List;

/**
 * One replica's receiving half of a link (docs/protocol.md, sections 4, 5 and 7). It stores
 * entries, forwards those from the sending cluster to its peers, delivers them in order,
 * acknowledges them, and fetches missing ones from peers.
 */
public final class PicsouReceiver extends VouchingReceiver {
  /** The most that one fetch is answered with. */
  static final int FETCH_BYTES = 4 << 20;

  /** Peers get acknowledgments so many times as rarely as senders: forwards carry them too. */
  static final int PEER_INTERVALS = 5;

  private final LinkOptions options;

  // The next fields belong to one configuration of the link.
  private PeerRepair repair;
  private AckPacer senderAcks;
  private AckPacer peerAcks;
  private SenderActivityTracker heard;
  private UnconfirmedClaimTimer[] watermarks;
  private SkipRule skips;

  /** By sender: where snapshots start behind what this receiver lacks. */
  private long[][] starts;

  /** By sender: the end of its first transmissions so far. */
  private long[] lastFirstSent;

  /** The newest acknowledgment that was sent to anyone, and when. */
  private Ack told;

  private long toldAtNanos;
  private long needless;

  /**
   * @param self this replica's id in the receiving cluster
   * @param delivered everything up to this sequence was delivered before, durably
   */
  public PicsouReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, self, options, delivered);
    this.options = options;
    begin();
  }

  private void begin() {
    int senders = link.sending().size();
    beginVouching();
    repair = new PeerRepair(link, self, options, store);
    long interval = options.ackInterval().toNanos();
    senderAcks = pacer(senders, interval, options);
    peerAcks = pacer(link.receiving().size() - 1, PEER_INTERVALS * interval, options);
    heard = new SenderActivityTracker();
    lastFirstSent = new long[senders];
    starts = new long[senders][0];
    told = null;
    // If all receivers have rolled back, only the sender that knows of a QUACK can prove it, by
    // helping when its turn comes.
    long helpNanos = (senders + 1) * Backfill.PATIENCE_NANOS;
    long underWay = 2 * options.maxReorderWindow().toNanos();
    long patience = Math.max(underWay, helpNanos);
    watermarks = new UnconfirmedClaimTimer[senders];
    Arrays.setAll(watermarks, sender -> new UnconfirmedClaimTimer(patience));
    skips = new SkipRule(link, patience + helpNanos, underWay);
  }

  @Override
  public void reconfigure(Link next, long nowNanos) {
    follow(next);
    begin();
    tick(nowNanos);
  }

  @Override
  protected boolean take(Peer peer, Message message, long nowNanos) {
    return takeVouch(peer, message)
        || (peer.side() == Side.SENDING
            ? fromSender(peer, message, nowNanos)
            : fromPeer(peer, message, nowNanos));
  }

  private boolean fromSender(Peer sender, Message message, long nowNanos) {
    if (message instanceof Message.Data data) {
      onWatermark(sender, data.quacked(), nowNanos);
      if (isForger(sender.replica())) {
        dropped += data.frame().count();
      } else if (isFlood(data)) {
        dropped += data.frame().count();
        accuse(sender, Evidence.Rule.FLOOD, data.frame().last());
      } else {
        onData(sender, data, nowNanos);
      }
    } else if (message instanceof Message.Probe probe) {
      onProbe(sender, probe, nowNanos);
      acknowledge(sender, nowNanos);
    } else {
      return false;
    }
    return true;
  }

  private void onProbe(Peer sender, Message.Probe probe, long nowNanos) {
    onWatermark(sender, probe.quacked(), nowNanos);
    long lacked = store.held() + 1;
    starts[sender.replica()] = probe.starts();
    if (probe.gone() == lacked) {
      boolean nowhere = repair.isNowhere(lacked, nowNanos);
      boolean ahead = repair.isAhead(lacked);
      for (int id = 0; id < link.sending().size(); id++) {
        if (id == sender.replica() || vouchesInVain(id, lacked)) {
          skips.onGone(id, starts[id], lacked, nowhere, ahead, nowNanos);
        }
      }
    }
    if (skips.isGone(lacked)) {
      repair.onGone(lacked);
    }
  }

  private void onData(Peer sender, Message.Data data, long nowNanos) {
    heard.from(sender.replica(), nowNanos);
    List<Frame> missing = missingOf(data.frame(), sender);
    countNeedless(sender.replica(), data, missing.isEmpty());
    for (Frame part : missing) {
      entriesReceived += part.count();
      receive(part, sender);
      if (!data.resend()) {
        forwardToPeers(part, false, nowNanos);
      }
    }
    if (data.resend()) { // a known entry too: this may be a peer's only path to it
      forwardToPeers(data.frame(), true, nowNanos);
    }
  }

  /**
   * Counts entries that came twice because a late sender was taken for dead: a resend of a known
   * entry, or a first transmission after its resend. Copies by the network do not count, nor does
   * help with QUACKed entries.
   */
  private void countNeedless(int sender, Message.Data data, boolean known) {
    Frame frame = data.frame();
    boolean late =
        data.resend() ? frame.last() > data.quacked() : frame.first() > lastFirstSent[sender];
    if (known && late) {
      needless += frame.count();
    }
    if (!data.resend()) {
      lastFirstSent[sender] = Math.max(lastFirstSent[sender], frame.last());
    }
  }

  private void onWatermark(Peer sender, long quacked, long nowNanos) {
    repair.onWatermark(sender.replica(), quacked);
    long borneOut = repair.lacksWhatIsGone() ? quacked : repair.borneOut();
    if (watermarks[sender.replica()].check(quacked, borneOut, nowNanos)) {
      accuse(sender, Evidence.Rule.FALSE_WATERMARK, quacked);
    }
  }

  /** No sender may be further ahead of its QUACK than a window of the smallest entries. */
  private boolean isFlood(Message.Data data) {
    long window = Math.max(options.sendWindowBytes(), options.receiveWindowBytes());
    long ahead = data.frame().last() - data.quacked() - data.frame().count();
    return ahead > window / EntryCodec.OVERHEAD_BYTES;
  }

  private boolean fromPeer(Peer peer, Message message, long nowNanos) {
    int id = peer.replica();
    if (message instanceof Message.Forward forward) {
      repair.onPeerAck(id, forward.ack(), nowNanos);
      List<Frame> missing = missingOf(forward.frame(), peer);
      if (missing.isEmpty()) {
        repair.onRepeated(forward.frame().first(), forward.frame().last(), nowNanos);
      }
      for (Frame part : missing) {
        entriesFromPeers += part.count();
        receive(part, peer);
      }
    } else if (message instanceof Message.Acknowledge acknowledge) {
      repair.onPeerAck(id, acknowledge.ack(), nowNanos);
      if (acknowledge.ack().held() < store.held()) {
        peerAcks.changed(); // it may have missed what this replica reported
      }
    } else if (message instanceof Message.Fetch fetch) {
      repair.onPeerAck(id, fetch.ack(), nowNanos);
      answer(id, fetch, nowNanos);
    } else {
      return false;
    }
    store.release(needed());
    return true;
  }

  /** Sends a first transmission to all peers, and a resend to those that may lack it. */
  private void forwardToPeers(Frame part, boolean resend, long nowNanos) {
    Ack mine = recentAck(nowNanos);
    for (int peer = 0; peer < link.receiving().size(); peer++) {
      boolean known = resend && repair.ack(peer).showsAll(part.first(), part.last());
      if (peer != self && !known && repair.isReachable(peer, nowNanos)) {
        forward(peer, part, mine);
      }
    }
  }

  private void answer(int peer, Message.Fetch fetch, long nowNanos) {
    Ack mine = recentAck(nowNanos);
    store
        .parts(fetch.first(), fetch.last(), FETCH_BYTES)
        .forEach(part -> forward(peer, part, mine));
  }

  private void acknowledge(Peer peer, long nowNanos) {
    acknowledge(peer, new Message.Acknowledge(newAck(nowNanos), needless, heard.senders(nowNanos)));
  }

  private Ack newAck(long nowNanos) {
    told = ack();
    toldAtNanos = nowNanos;
    return told;
  }

  /** At most an interval old. Small frames would otherwise pay for a φ-list each. */
  private Ack recentAck(long nowNanos) {
    boolean recent = told != null && nowNanos - toldAtNanos < options.ackInterval().toNanos();
    return recent ? told : newAck(nowNanos);
  }

  @Override
  protected void changed() {
    senderAcks.changed();
    peerAcks.changed();
  }

  @Override
  protected long needed() {
    return repair.needed();
  }

  @Override
  public long known() {
    return repair.highest();
  }

  @Override
  protected long work(long nowNanos) {
    long start = skips.start(store.held() + 1, nowNanos);
    if (start != SkipRule.NONE && isSettled()) {
      goOnAt(start);
    }
    boolean missing = repair.missing();
    int sender = senderAcks.poll(nowNanos, missing);
    if (sender >= 0) {
      acknowledge(Peer.sender(sender), nowNanos);
    }
    int peer = peerAcks.poll(nowNanos, missing);
    if (peer >= 0) {
      acknowledge(Peer.receiver(peer < self ? peer : peer + 1), nowNanos);
    }
    repair.run(
        nowNanos, (id, first, last) -> fetch(Peer.receiver(id), first, last, newAck(nowNanos)));
    long acks =
        Math.min(
            senderAcks.deadlineNanos(nowNanos, missing), peerAcks.deadlineNanos(nowNanos, missing));
    long others =
        Math.min(repair.deadlineNanos(nowNanos), skips.deadlineNanos(store.held() + 1, nowNanos));
    return Math.min(askForVouches(nowNanos), Math.min(acks, others));
  }
}
