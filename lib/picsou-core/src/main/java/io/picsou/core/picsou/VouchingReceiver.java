package io.picsou.core.picsou;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.half.AbstractReceiver;
import io.picsou.core.pace.AdaptiveTimeout;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.VouchBuilder;
import io.picsou.core.vouch.VouchTally;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The part of a receiver that tells forged entries from committed ones where replicas may lie
 * (docs/protocol.md, section 4): it delivers what enough others vouch for, asks for what they have
 * not vouched for, and vouches for what it has delivered.
 */
abstract class VouchingReceiver extends AbstractReceiver {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long NOWHERE = -1;
  private static final int MAX_DOUBLINGS = 10;

  /** The most entries that one question is about. */
  private static final long MAX_ASKED = 1 << 20;

  private final LinkOptions options;

  /** Those that said that they cannot vouch, or need not: another release, or commit proofs. */
  private final Set<Peer> silent = new HashSet<>();

  /** Null while nobody has to vouch. */
  private VouchTally vouched;

  /** Senders that have sent forged entries. */
  private BitSet forgers;

  /** Behind which entry too few vouch for what is here, and how others are asked about it. */
  private long stuckAt;

  /** How many entries the next question is about. */
  private long range;

  private int tries;

  /** Vouchers may only be late, and answers cost the others as much as these. */
  private AdaptiveTimeout patience;

  private long askAtNanos;

  /** The first entry of the last question, and the end of the last answer. */
  private long askedFrom;

  private long answeredUpTo;

  /** The replica that is asked first: another one as soon as a question was in vain. */
  private long askedFirst;

  VouchingReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, self, options, options.retentionBytes(), delivered);
    this.options = options;
    this.silent.add(Peer.receiver(self));
    this.askedFirst = self;
  }

  /** Starts under a configuration. What too few have vouched for until now may be forged. */
  final void beginVouching() {
    long held = store.held();
    if (store.highest() > held && vouched != null) {
      store.drop(held + 1, store.highest());
    }
    vouched = needsVouchers() ? new VouchTally(link, store, held, this::onForged) : null;
    store.setVouchedUpTo(vouched == null ? Long.MAX_VALUE : held);
    forgers = new BitSet();
    stuckAt = NOWHERE;
    answeredUpTo = NOWHERE;
    patience =
        new AdaptiveTimeout(
            options.minReorderWindow().toNanos(), options.maxReorderWindow().toNanos());
  }

  /** Senders that cannot vouch are believed if there is an honest one among them. */
  private boolean needsVouchers() {
    Cluster senders = link.sending();
    return link.toleratesLies()
        && senders.stakeOf(id -> silent.contains(Peer.sender(id))) < senders.honestStake();
  }

  @Override
  public final void greeted(Peer peer, boolean vouches) {
    if (vouches) {
      silent.remove(peer);
    } else {
      silent.add(peer);
    }
    if (peer.side() == Side.RECEIVING) {
      return;
    }
    forgers.clear(peer.replica()); // its owner may have mended it
    if (needsVouchers() != (vouched != null)) {
      beginVouching();
    }
  }

  /** Whether a sender vouches for the entry that is here, but not enough others do. */
  final boolean vouchesInVain(int sender, long sequence) {
    return vouched != null
        && store.arrived() >= sequence
        && vouched.isUnconfirmedVoucher(sender, sequence);
  }

  /** Whether a sender was caught with forged entries. */
  final boolean isForger(int sender) {
    return forgers.get(sender);
  }

  /** The parts of a frame that are new; compares the others with what is held. */
  final List<Frame> missingOf(Frame frame, Peer peer) {
    List<Frame> missing = missingOf(frame);
    boolean isNew = missing.size() == 1 && missing.get(0).count() == frame.count();
    long conflict = isNew ? EquivocationDetector.NONE : EquivocationDetector.find(frame, store);
    if (conflict == EquivocationDetector.NONE) {
      return missing;
    }
    boolean direct = peer.side() == Side.SENDING; // peers forward unseen
    if (vouched == null || (direct && vouched.isVerified(conflict))) {
      recordEvidence(peer, Evidence.Rule.EQUIVOCATION, conflict);
    } else if (direct) { // what a peer has forwarded is more easily forged
      forget(Math.max(frame.first(), vouched.upTo() + 1), frame.last());
      return store.missingOf(frame);
    }
    return missing;
  }

  /** Stores new entries. */
  final void receive(Frame part, Peer from) {
    if (store(part, from) && vouched != null) {
      vouched.onStored(part);
      follow();
    }
  }

  /**
   * Some entry among these is forged. If one replica brought all of them, they go, and count as
   * missing. Otherwise senders are asked for each of them.
   */
  private void onForged(long first, long last) {
    Peer from = store.origin(first, last);
    if (from == null && first < last) {
      ask(Side.SENDING, new Message.Doubt(first, last), false);
      return;
    }
    forget(first, last);
    if (from != null && from.side() == Side.SENDING) {
      forgers.set(from.replica());
      recordEvidence(from, Evidence.Rule.FORGED_ENTRY, first);
    }
  }

  private void forget(long first, long last) {
    store.drop(first, last);
    vouched.onDropped(first, last);
    tries = 0; // to ask was not needless
    onStateChanged();
  }

  private void follow() {
    if (store.setVouchedUpTo(vouched.upTo())) {
      onStateChanged();
    }
  }

  /** Whether a message was about vouching. */
  final boolean takeVouch(Peer peer, Message message) {
    if (message instanceof Message.Vouch vouch) {
      if (vouched != null) {
        long before = vouched.upTo();
        vouched.onVouch(peer, vouch);
        boolean helps = vouch.first() == askedFrom && vouched.upTo() > before;
        answeredUpTo = helps ? vouch.last() : answeredUpTo;
        follow();
      }
      return true;
    }
    if (message instanceof Message.Doubt doubt && peer.side() == Side.RECEIVING) {
      answer(peer, doubt);
      return true;
    }
    return false;
  }

  /** Vouches for what others have vouched for here. */
  private void answer(Peer peer, Message.Doubt doubt) {
    VouchBuilder voucher = VouchBuilder.answering(doubt, vouch -> transmit(peer, vouch));
    store
        .parts(doubt.first(), Math.min(doubt.last(), store.delivered()), PicsouReceiver.FETCH_BYTES)
        .forEach(part -> voucher.add(part, 0));
    voucher.flush();
  }

  /** Asks others about what is here and nobody vouches for; returns when to look again. */
  final long askForVouches(long nowNanos) {
    if (vouched == null) {
      return NEVER;
    }
    vouched.advanceTo(store.delivered()); // some may have been given up
    follow();
    long upTo = vouched.upTo();
    if (store.arrived() <= upTo) {
      stuckAt = NOWHERE;
      return NEVER;
    }
    if (stuckAt != upTo) {
      boolean answered = answeredUpTo != NOWHERE; // nobody vouches unasked for what is here
      if (tries > 0 && !answered) {
        patience.onSpurious(nowNanos);
      }
      range = upTo == answeredUpTo ? Math.min(2 * range, MAX_ASKED) : VouchBuilder.MAX_RUN_ENTRIES;
      stuckAt = upTo;
      tries = 0;
      askAtNanos = answered ? nowNanos : nowNanos + pauseNanos();
    }
    patience.decay(nowNanos);
    if (nowNanos - askAtNanos >= 0) {
      ask(upTo + 1);
      askAtNanos = nowNanos + pauseNanos();
      tries++;
    }
    return askAtNanos;
  }

  private long pauseNanos() {
    return Math.min(
        patience.nanos() << Math.min(tries, MAX_DOUBLINGS), options.maxReorderWindow().toNanos());
  }

  /**
   * Asks as many as are enough, and then everybody: some may be down. If that does not help, each
   * of the next entries is asked for.
   */
  private void ask(long first) {
    askedFrom = first;
    answeredUpTo = NOWHERE;
    long last = first + (tries < 2 ? range : VouchBuilder.MAX_RUN_ENTRIES) - 1;
    Message doubt = new Message.Doubt(first, last);
    askedFirst += tries > 0 ? 1 : 0;
    ask(Side.SENDING, doubt, tries == 0);
    ask(Side.RECEIVING, doubt, tries == 0);
  }

  private void ask(Side side, Message doubt, boolean few) {
    Cluster cluster = cluster(link, side);
    long left = few ? cluster.honestStake() : cluster.totalStake();
    for (int i = 0; i < cluster.size() && left > 0; i++) {
      Peer peer = new Peer(side, (int) ((askedFirst + i) % cluster.size()));
      boolean forges = side == Side.SENDING && forgers.get(peer.replica());
      if (!forges && !silent.contains(peer)) {
        left -= cluster.stake(peer.replica());
        transmit(peer, doubt);
      }
    }
  }
}
