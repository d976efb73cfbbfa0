package io.picsou.core.picsou;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.pace.AdaptiveTimeout;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.VouchBuilder;
import io.picsou.core.vouch.VouchTally;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a {@link PicsouReceiver} from delivering forged entries (docs/protocol.md, "Vouching").
 *
 * <p>It lets the store deliver only entries for which enough replicas have vouched, and drops
 * entries that contradict their digests. It requests digests that do not arrive, and answers the
 * requests of peers. If the link needs no vouching, it lets the store deliver everything.
 */
final class ReceiverVouching {
  /** The actions that vouching needs from the receiver. */
  interface Output {
    void send(Peer peer, Message message);

    void report(Peer peer, Evidence.Rule rule, long sequence);

    /** Signals that the receiver's last acknowledgment is out of date. */
    void onStoreChanged();
  }

  private static final long NEVER = Long.MAX_VALUE;
  private static final long NONE = -1;
  private static final long SUSPICION_NANOS = 60_000_000_000L;
  private static final int MAX_DOUBLINGS = 10;

  /** After this many requests, all reachable senders have had time to vouch for a single entry. */
  private static final int DISPUTE_ATTEMPTS = 4;

  private static final long MAX_REQUEST_ENTRIES = 1 << 20;

  /** A shorter range is answered with one digest per entry, which can outweigh small entries. */
  private static final long FIRST_REQUEST_ENTRIES = 2L * VouchBuilder.MAX_RUN_ENTRIES;

  private final LinkOptions options;
  private final EntryStore store;
  private final Output output;

  /**
   * Replicas that are never asked for digests: this one, and those that announced that they do not
   * vouch, as with commit proofs.
   */
  private final Set<Peer> notVouching = new HashSet<>();

  private Link link;

  /** Null while the link needs no vouching. */
  private VouchTally tally;

  /** Senders that have sent forged entries since they last connected. */
  private BitSet forgers;

  /** Peers that have forwarded forged entries, with the time until which they are ignored. */
  private final Map<Integer, Long> suspects = new HashMap<>();

  /**
   * The ends of the forged ranges that senders were asked about since the last drop or timeout. The
   * tally reports a range whenever its run grows, and senders throttle repeated requests.
   */
  private final Set<Long> searches = new HashSet<>();

  private long nowNanos;

  /** The last vouched entry while the next one is stored but lacks vouchers, or {@link #NONE}. */
  private long stalledAt;

  /** The size of the next request in entries. It doubles while requests are answered in full. */
  private long requestEntries;

  /** The number of requests since the last progress. */
  private int attempts;

  /**
   * The delay before the first request. The digests may only be late, and answering costs the other
   * replicas as much as vouching did.
   */
  private AdaptiveTimeout requestDelay;

  private long requestAtNanos;
  private long requestedFrom;

  /** The end of the answer to the last request, or {@link #NONE} if no answer has helped yet. */
  private long answeredUpTo;

  /** Selects the replica that is asked first. It advances with every retry. */
  private long rotation;

  ReceiverVouching(int self, LinkOptions options, EntryStore store, Output output) {
    this.options = options;
    this.store = store;
    this.output = output;
    this.notVouching.add(Peer.receiver(self));
    this.rotation = self;
  }

  /**
   * Starts with a configuration of the link. Call this first. Stored entries that still lack
   * vouchers are dropped, because they may be forged.
   */
  void reset(Link link) {
    boolean keepsTally = tally != null && link.equals(this.link);
    this.link = link;
    long held = store.held();
    if (store.highest() > held && tally != null) {
      store.drop(held + 1, store.highest());
    }
    if (!needsVouching()) {
      tally = null;
    } else if (keepsTally) {
      tally.startOver(held);
    } else {
      tally = new VouchTally(link, store, held, this::onForged, this::onDissent);
    }
    store.setVouchedUpTo(tally == null ? Long.MAX_VALUE : held);
    forgers = new BitSet();
    suspects.clear();
    searches.clear();
    stalledAt = NONE;
    answeredUpTo = NONE;
    requestDelay =
        new AdaptiveTimeout(
            options.minReorderWindow().toNanos(), options.maxReorderWindow().toNanos());
  }

  /** Vouching is off once senders with a stake of r + 1, so at least one honest sender, opt out. */
  private boolean needsVouching() {
    Cluster senders = link.sending();
    return link.toleratesByzantine()
        && senders.stakeOf(id -> notVouching.contains(Peer.sender(id))) < senders.honestStake();
  }

  /** Records whether a replica vouches, as it announced in its handshake. */
  void onHandshake(Peer peer, boolean vouches) {
    if (vouches) {
      notVouching.remove(peer);
    } else {
      notVouching.add(peer);
    }
    if (peer.side() == Side.RECEIVING) {
      return;
    }
    // An operator may have fixed the sender before it reconnected.
    forgers.clear(peer.replica());
    Dispute dispute = dispute();
    boolean mayBeSettled =
        dispute != null && !dispute.isReplacement() && dispute.senders().contains(peer.replica());
    if (mayBeSettled || needsVouching() != (tally != null)) {
      reset(link);
      output.onStoreChanged();
    }
    // The sender may belong to a configuration that this receiver does not have yet.
    if (tally != null && peer.replica() < link.sending().size()) {
      // Its unverified entries and digests may come from the log that it had before.
      store.forgetOrigin(peer);
      tally.onReconnected(peer.replica());
    }
  }

  /** Returns whether a sender vouches for an entry that has arrived, but too few others do. */
  boolean isUnconfirmedVoucher(int sender, long sequence) {
    return tally != null
        && store.arrived() >= sequence
        && tally.isUnconfirmedVoucher(sender, sequence);
  }

  boolean isForger(int sender) {
    return forgers.get(sender);
  }

  /**
   * Compares a frame with the stored entries that have the same sequence numbers.
   *
   * <p>A copy that comes directly from a sender replaces a conflicting entry that is not verified
   * yet, because a forwarded entry is more easily forged. While vouching is on, a conflicting copy
   * from a peer is no evidence against that peer, because peers forward entries before they verify
   * them.
   *
   * @param missing the parts of the frame that are not stored
   * @return the parts of the frame that should be stored now
   */
  List<Frame> resolveConflicts(Frame frame, List<Frame> missing, Peer from) {
    boolean isNew = missing.size() == 1 && missing.get(0).count() == frame.count();
    long conflict = isNew ? EquivocationDetector.NONE : EquivocationDetector.find(frame, store);
    if (conflict == EquivocationDetector.NONE) {
      return missing;
    }
    boolean fromSender = from.side() == Side.SENDING;
    if (tally == null || (fromSender && tally.isVerified(conflict))) {
      output.report(from, Evidence.Rule.EQUIVOCATION, conflict);
    } else if (fromSender) {
      drop(Math.max(frame.first(), tally.upTo() + 1), frame.last());
      return store.missingOf(frame);
    }
    return missing;
  }

  /** Verifies newly stored entries against the digests that are already known. */
  void onStored(Frame part) {
    if (tally != null) {
      tally.onStored(part);
      updateStore();
    }
  }

  /** Counts the digests of a sender or a peer. */
  void onVouch(Peer from, Message.Vouch vouch) {
    if (tally == null) {
      return;
    }
    long before = tally.upTo();
    tally.onVouch(from, vouch);
    if (vouch.first() == requestedFrom && tally.upTo() > before) {
      answeredUpTo = vouch.last();
    }
    updateStore();
  }

  /** Answers a peer's request. A receiver vouches only for entries that it has delivered. */
  void onVouchRequest(Peer peer, Message.Doubt request) {
    VouchBuilder answer = VouchBuilder.answering(request, vouch -> output.send(peer, vouch));
    store
        .parts(
            request.first(),
            Math.min(request.last(), store.delivered()),
            PicsouReceiver.FETCH_BYTES)
        .forEach(answer::add);
    answer.flush();
  }

  /**
   * Handles a range that contains a forged entry. If one replica supplied the whole range, or it is
   * a single entry, the range is dropped and counts as missing. Otherwise the senders are asked for
   * the digest of each entry.
   */
  private void onForged(long first, long last) {
    Peer from = store.origin(first, last);
    if (from == null && first < last) {
      if (searches.add(last)) {
        // Senders answer a request for less than a full run even on a congested line.
        long middle = first + (last - first) / 2;
        sendRequest(Side.SENDING, new Message.Doubt(first, middle), true);
        sendRequest(Side.SENDING, new Message.Doubt(middle + 1, last), true);
      }
      return;
    }
    drop(first, last);
    if (from != null && from.side() == Side.SENDING) {
      forgers.set(from.replica());
      if (link.sending().stakeOf(forgers::get) >= link.sending().honestStake()) {
        // More logs differ than the link tolerates, but they may do so in different entries.
        // Ignoring all their senders would leave nobody to supply the rest.
        forgers.clear();
        forgers.set(from.replica());
      }
      output.report(from, Evidence.Rule.FORGED_ENTRY, first);
    } else if (from != null) {
      suspects.put(from.replica(), nowNanos + SUSPICION_NANOS);
    }
  }

  private void onDissent(int sender, long sequence) {
    output.report(Peer.sender(sender), Evidence.Rule.FORGED_ENTRY, sequence);
  }

  /** Returns a replacement, or else a dispute that repeated requests have not settled, or null. */
  Dispute dispute() {
    if (tally == null) {
      return null;
    }
    Dispute open = stalledAt != NONE && attempts > DISPUTE_ATTEMPTS ? tally.dispute() : null;
    return tally.replacement() == null ? open : tally.replacement();
  }

  /**
   * Returns whether a peer's entries should be ignored, which makes senders avoid their paths to
   * it. If a sender was caught, or the suspects must include a correct peer, a sender is the
   * forger.
   */
  boolean isSuspect(int peer) {
    Cluster peers = link.receiving();
    return suspects.containsKey(peer)
        && forgers.isEmpty()
        && peers.stakeOf(suspects::containsKey) < peers.honestStake();
  }

  /**
   * Returns whether stored entries may be passed on to a peer. Passing on a suspect's forgery would
   * make this receiver a suspect too.
   */
  boolean mayRelay(Frame part) {
    if (suspects.isEmpty() || part.last() <= tally.upTo()) {
      return true;
    }
    Peer origin = store.origin(part.first(), part.last());
    return origin != null && origin.side() == Side.SENDING;
  }

  private void drop(long first, long last) {
    store.drop(first, last);
    tally.onDropped(first, last);
    searches.clear();
    // The requests so far were justified, so they must not increase the request delay.
    attempts = 0;
    output.onStoreChanged();
  }

  private void updateStore() {
    boolean advanced = store.setVouchedUpTo(tally.upTo());
    if (advanced) {
      output.onStoreChanged();
    }
  }

  /** Requests digests for stored entries that lack vouchers. Returns when to call this again. */
  long tick(long nowNanos) {
    if (tally == null) {
      return NEVER;
    }
    this.nowNanos = nowNanos;
    suspects.values().removeIf(endNanos -> nowNanos - endNanos >= 0);
    // Entries that the receiver has skipped need no vouchers.
    tally.advanceTo(store.delivered());
    updateStore();
    long upTo = tally.upTo();
    if (store.arrived() <= upTo) {
      stalledAt = NONE;
      return NEVER;
    }
    if (stalledAt != upTo) {
      onStalled(upTo, nowNanos);
    }
    requestDelay.decay(nowNanos);
    if (nowNanos - requestAtNanos >= 0) {
      searches.clear();
      questionOutvotedSenders();
      request(upTo + 1);
      requestAtNanos = nowNanos + backoffNanos();
      attempts++;
    }
    return requestAtNanos;
  }

  /**
   * Schedules the first request for the entries after a new position. If the last progress came
   * from an answer, the following entries will not be vouched for without a request either, so
   * there is no delay.
   */
  private void onStalled(long upTo, long nowNanos) {
    boolean answered = answeredUpTo != NONE;
    if (attempts > 0 && !answered) {
      requestDelay.onSpurious(nowNanos);
    }
    requestEntries =
        upTo == answeredUpTo
            ? Math.min(2 * requestEntries, MAX_REQUEST_ENTRIES)
            : FIRST_REQUEST_ENTRIES;
    stalledAt = upTo;
    attempts = 0;
    requestAtNanos = answered ? nowNanos : nowNanos + backoffNanos();
  }

  private long backoffNanos() {
    return Math.min(
        requestDelay.nanos() << Math.min(attempts, MAX_DOUBLINGS),
        options.maxReorderWindow().toNanos());
  }

  /**
   * The first attempt asks just enough replicas. Retries ask all of them, because some may be down.
   * From the third attempt on, the range is so short that the answer has one digest per entry, and
   * forgers are asked too, because they may agree with the only other sender that is left.
   */
  private void request(long first) {
    requestedFrom = first;
    answeredUpTo = NONE;
    long entries = attempts < 2 ? requestEntries : VouchBuilder.MAX_RUN_ENTRIES;
    Message request = new Message.Doubt(first, first + entries - 1);
    boolean retry = attempts > 0;
    if (retry) {
      rotation++;
    }
    sendRequest(Side.SENDING, request, retry);
    sendRequest(Side.RECEIVING, request, retry);
  }

  /** Gives the outvoted senders whose votes might end a stall the chance to regain them. */
  private void questionOutvotedSenders() {
    Dispute open = tally.dispute();
    for (int sender : open == null ? List.<Integer>of() : open.outvoted()) {
      for (long sequence : tally.questionsFor(sender)) {
        output.send(Peer.sender(sender), new Message.Doubt(sequence, sequence));
      }
    }
  }

  private void sendRequest(Side side, Message request, boolean toAll) {
    Cluster cluster = side.of(link);
    long remainingStake = toAll ? cluster.totalStake() : cluster.honestStake();
    for (int i = 0; i < cluster.size() && remainingStake > 0; i++) {
      Peer peer = new Peer(side, (int) ((rotation + i) % cluster.size()));
      boolean forger = side == Side.SENDING && forgers.get(peer.replica());
      if ((!forger || attempts >= 2) && !notVouching.contains(peer)) {
        remainingStake -= cluster.stake(peer.replica());
        output.send(peer, request);
      }
    }
  }
}
