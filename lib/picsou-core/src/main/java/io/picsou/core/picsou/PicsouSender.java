package io.picsou.core.picsou;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import io.picsou.core.gc.LogGaps;
import io.picsou.core.gc.SentLog;
import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.half.AbstractSender;
import io.picsou.core.pace.InFlightLimit;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.quack.Backfill;
import io.picsou.core.quack.DeadPathDetector;
import io.picsou.core.quack.LossDetector;
import io.picsou.core.quack.ProbeTimer;
import io.picsou.core.quack.QuackTracker;
import io.picsou.core.quack.ReceiverProgress;
import io.picsou.core.quack.ReorderWindows;
import io.picsou.core.quack.SlowPathDetector;
import io.picsou.core.quack.SlowReceiverThrottle;
import io.picsou.core.quack.TransitMonitor;
import io.picsou.core.schedule.Schedule;
import io.picsou.core.schedule.Stripes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * The Picsou protocol at one sender (docs/protocol.md, sections 3, 5, 6 and 7). It is offered the
 * whole log, and sends its own stripes. It computes the QUACK from acknowledgments, resends lost
 * entries when the schedule selects it, backfills receivers that lack old entries, and discards
 * QUACKed entries.
 *
 * <p>Attempt 0 of a stripe is its first transmission, and later attempts are resends.
 * <i>History</i> means old entries that are no longer in memory, and must be read again for a
 * backfill. Not thread-safe.
 */
public final class PicsouSender extends AbstractSender {
  private static final int MIN_QUEUE_BYTES = 16 << 10;

  /**
   * The length of the φ-list: the bitmap in an acknowledgment of entries that arrived out of order.
   */
  private final int phi;

  private final LinkOptions options;
  private final ProbeTimer probes;
  private final SenderVouching vouching;
  private final Backfill.Line line = new LineState();

  /** The gaps in this sender's log. They survive reconfigurations. */
  private final LogGaps gaps = new LogGaps();

  /** The parts of the last accepted frame that are waiting for room under the in-flight limit. */
  private final ArrayDeque<Frame> unsent = new ArrayDeque<>();

  /** The current time, as passed in by the caller. The sender reads no clock. */
  private long nowNanos;

  /** Whether the last call of {@link #offer} was refused. */
  private boolean offerRefused;

  /** When acknowledgments last showed progress. */
  private long progressAtNanos;

  // The following fields are replaced when the link is reconfigured or the sender resumes after a
  // gap. The first group implements the protocol of the paper.
  private ReceiverProgress[] receivers;
  private Stripes stripes;
  private Schedule schedule;
  private SentLog log;
  private QuackTracker quacks;
  private LossDetector losses;
  private Backfill backfill;

  // The second group only improves throughput.
  private ReorderWindows windows;
  private InFlightLimit inFlightLimit;
  private SlowPathDetector slowPaths;
  private TransitMonitor transit;
  private DeadPathDetector deadPaths;
  private SlowReceiverThrottle throttle;

  /**
   * Creates a sender with an empty log.
   *
   * @param self this replica's id in the sending cluster
   * @param after the last sequence number that is already QUACKed; sending resumes after it
   */
  public PicsouSender(Link link, int self, LinkOptions options, long after) {
    super(link, self);
    this.vouching = new SenderVouching(self, options, this::transmit);
    this.phi = Math.max(1, options.phi());
    this.options = options;
    this.probes = new ProbeTimer(options.maxReorderWindow().toNanos());
    reset(after, after);
  }

  /**
   * Resets the state that depends on the configuration. The new log is empty, and starts after the
   * sequence number {@code after}.
   */
  private void reset(long quacked, long after) {
    int senders = link.sending().size();
    stripes = Stripes.of(senders, options.stripe(), options.stripeBytes(), phi);
    schedule = new Schedule(link);
    log = new SentLog(senders, options, after);
    backfill = new Backfill(log, gaps, options);
    receivers = new ReceiverProgress[link.receiving().size()];
    Arrays.setAll(receivers, this::newProgress);
    boolean fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    // With Byzantine replicas, entries in a φ-list may be forged and dropped again.
    boolean fromLists = !link.toleratesByzantine();
    quacks = new QuackTracker(link.receiving(), fromMemory, fromLists, quacked, receivers, log);
    windows = new ReorderWindows(link, self, options, receivers);
    inFlightLimit = new InFlightLimit(stripes.maxBytes());
    slowPaths = new SlowPathDetector(self, quacks, this::resendTo);
    deadPaths =
        new DeadPathDetector(
            schedule, quacks, slowPaths::isSlow, sequence -> losses.attempt(sequence) > 0);
    transit = new TransitMonitor(quacks, schedule, slowPaths, deadPaths);
    losses = new LossDetector(phi, quacks, windows, schedule, transit, this::onLost);
    throttle = new SlowReceiverThrottle(quacks, options.retentionBytes());
    vouching.reset(link);
  }

  private ReceiverProgress newProgress(int id) {
    return new ReceiverProgress(
        link.sending().size(),
        options,
        backfill.new Stream(entries -> sendBackfill(id, entries)),
        backfill.new Stream(entries -> vouching.answer(id, entries)));
  }

  @Override
  public void greeted(Peer peer, boolean vouches) {
    vouching.onHandshake(peer, vouches);
  }

  @Override
  public void reconfigure(Link next, long nowNanos) {
    this.nowNanos = nowNanos;
    switchConfiguration(next);
    List<Frame> retained = log.frames();
    reset(quacks.quacked(), log.first() - 1);
    retained.forEach(run -> dispatch(run, /* resend= */ true));
    discardQuacked();
    sendUnsent();
    probeAll();
    probes.onProgress(nowNanos, windows.timeoutNanos(), quacked() == log.offered());
  }

  @Override
  public boolean offer(Frame run, long nowNanos) {
    this.nowNanos = nowNanos;
    boolean waitingAtGap = gaps.onOffered(run, offered()) && !resumeAfterGap(run.first());
    int partBytes = inFlightLimit.partBytes();
    offerRefused =
        waitingAtGap
            || !unsent.isEmpty()
            || !log.fits(run)
            || throttle.pauseEndNanos(nowNanos) != Long.MAX_VALUE;
    if (offerRefused) {
      return false;
    }
    unsent.addAll(run.sizeBytes() > partBytes ? Frames.parts(run, partBytes) : List.of(run));
    sendUnsent();
    return true;
  }

  /** Dispatches accepted entries while the limit on the bytes in flight has room for them. */
  private void sendUnsent() {
    while (!unsent.isEmpty() && hasRoomInFlight()) {
      Frame part = unsent.poll();
      dispatch(part, /* resend= */ false);
      inFlightLimit.onSent(part.last(), part.sizeBytes(), quacks.inFlightBytes(), nowNanos);
      discardQuacked();
      probes.onOffered(nowNanos, windows.timeoutNanos());
    }
  }

  /**
   * Returns whether more may be sent. During a repair the limit may be exceeded, because newer
   * entries reveal losses, unless the line is slow and busy.
   */
  private boolean hasRoomInFlight() {
    if (quacks.inFlightBytes() < inFlightLimit.bytes()) {
      return true;
    }
    return inFlightLimit.isRepairing()
        && (!inFlightLimit.isLineSlow() || slowPaths.isLineFreeAfter(quacks.arrived()));
  }

  /**
   * Resumes after a gap as if restarted, once the QUACK has reached the end of the gap. Until then
   * other senders may supply the entries. Returns whether it has resumed.
   */
  private boolean resumeAfterGap(long start) {
    boolean gapQuacked = quacks.quacked() >= start - 1;
    if (gapQuacked) {
      unsent.clear();
      reset(quacks.quacked(), start - 1);
      probeAll();
    }
    // While this sender waits, its probes report the snapshot start to the receivers.
    probes.onOffered(nowNanos, windows.timeoutNanos());
    return gapQuacked;
  }

  /**
   * Cuts a frame into stripes, appends them to the log, and sends those that are assigned to this
   * sender.
   */
  private void dispatch(Frame run, boolean resend) {
    vouching.onOffered(run, nowNanos);
    run.cut(
        stripes::stripe,
        stripes::remainingInStripe,
        (piece, stripe) -> sendIfAssigned(log.append(piece, stripe, nowNanos), resend));
  }

  /** Sends a run if its first live attempt is this sender's. A dead path gets at most a trial. */
  private void sendIfAssigned(Run run, boolean resend) {
    Frame frame = run.frame();
    if (quacks.hasArrived(frame)) {
      // A quorum already has these entries from faster senders.
      return;
    }
    int sender = schedule.sender(run.stripe(), 0);
    int receiver = schedule.receiver(run.stripe(), 0);
    // The delay is measured only within the φ-list, where acknowledgments show the arrival.
    if (frame.last() <= quacks.arrived() + phi) {
      windows.onOffered(sender, receiver, frame.last(), run.offeredAtNanos());
    }
    // A silent receiver may be down, and needs a backfill first when it returns.
    boolean skipReceiver =
        receivers[receiver].isSilent(nowNanos)
            && log.needsHistory(receivers[receiver].ack().durable());
    int attempt = deadPaths.firstAlive(run.stripe(), 0, nowNanos);
    if (attempt > 0 && sender == self && !skipReceiver) {
      Frame trial = deadPaths.trial(receiver, frame, nowNanos);
      if (trial != null) {
        sendTo(trial, receiver, resend);
      }
    }
    int liveSender = schedule.sender(run.stripe(), attempt);
    int liveReceiver = schedule.receiver(run.stripe(), attempt);
    if (liveSender == self && (attempt > 0 || !skipReceiver)) {
      if (attempt > 0) {
        losses.startAt(attempt, run, nowNanos);
      }
      liveReceiver = slowPaths.receiver(liveReceiver, run.stripe(), nowNanos);
      sendTo(frame, liveReceiver, resend || attempt > 0);
    }
    slowPaths.onSent(liveSender, liveReceiver, frame, nowNanos);
  }

  private void resendTo(Frame part, int receiver) {
    sendTo(part, receiver, /* resend= */ true);
  }

  private void sendTo(Frame part, int receiver, boolean resend) {
    if (resend) {
      entriesResent += part.count();
    }
    send(receiver, part, resend, quacked());
  }

  /** Schedules the next live attempt, resends if it is this sender's, and returns its number. */
  private int onLost(Run run, Frame part, int attempt) {
    windows.onLost(schedule.sender(run.stripe(), attempt), nowNanos);
    log.onLost(run);
    inFlightLimit.onLost();
    // The new attempt gets a full timeout.
    probes.onProgress(nowNanos, windows.timeoutNanos(), /* nowIdle= */ false);
    int next = deadPaths.firstAlive(run.stripe(), attempt + 1, nowNanos);
    int sender = schedule.sender(run.stripe(), next);
    int receiver = schedule.receiver(run.stripe(), next);
    if (sender == self) {
      resendTo(part, receiver);
    }
    slowPaths.onSent(sender, receiver, run.frame(), nowNanos);
    return next;
  }

  private void sendBackfill(int receiver, List<Frame> frames) {
    for (Frame frame : frames) {
      entriesFromHistory += frame.count();
      send(receiver, frame, /* resend= */ true, quacked());
    }
  }

  @Override
  protected boolean onMessage(Peer peer, Message message, long nowNanos) {
    this.nowNanos = nowNanos;
    if (peer.side() != Side.RECEIVING) {
      return false;
    } else if (message instanceof Message.Acknowledge acknowledge) {
      onAck(peer, acknowledge);
    } else if (message instanceof Message.Doubt request) {
      backfill.onVouchRequest(
          receivers[peer.replica()], request.first(), request.last(), line, nowNanos);
    } else {
      return false;
    }
    return true;
  }

  /**
   * Validates an acknowledgment, updates the estimates, and then acts. The order matters: a
   * reordered acknowledgment must not affect the estimates, and loss detection, resends and garbage
   * collection must see the effect of this one.
   */
  private void onAck(Peer peer, Message.Acknowledge message) {
    acksReceived++;
    if (acksReceived == 1) {
      // The clock's origin is arbitrary, so the default of 0 is not a valid time.
      progressAtNanos = nowNanos;
    }
    int receiver = peer.replica();
    long before = quacks.arrived() + quacks.quacked();
    if (!quacks.onAck(receiver, message.ack(), nowNanos)) {
      // An early probe reveals whether the receiver has rolled back.
      probes.onOffered(nowNanos, windows.timeoutNanos());
      return;
    }
    if (quacks.arrived() + quacks.quacked() > before) {
      progressAtNanos = nowNanos;
      probes.onProgress(nowNanos, windows.timeoutNanos(), quacked() == log.offered());
    }
    if (receivers[receiver].checkForImpossibleAck(highestPossibleSequence(), nowNanos)) {
      recordEvidence(peer, Evidence.Rule.ACK_BEYOND_SENT, message.ack().highest());
    }
    updateEstimates(receiver, message);
    losses.onAck(receiver, nowNanos);
    int senders = link.sending().size();
    boolean reportGap =
        backfill.onAck(receivers[receiver], self, senders, quacks.arrived(), line, nowNanos);
    if (reportGap) {
      // While offers are refused, this sender cannot learn of later snapshot starts from them.
      if (offerRefused) {
        backfill.searchStarts(receivers[receiver], link.toleratesByzantine());
      }
      probe(receiver);
    }
    discardQuacked();
    throttle.onAck(receiver, nowNanos);
    // A smaller window leaves more of the network to the repair of a receiver that lags.
    log.setMinRunBytes(throttle.allKeepUp(nowNanos) ? stripes.maxBytes() : 0);
    sendUnsent();
  }

  /**
   * Returns the highest sequence number that a correct receiver can acknowledge. Other senders may
   * be ahead of this one, but by at most one window past a QUACK. There is no bound after a
   * rollback, or while other receivers have been stalled for a long time, because one receiver may
   * skip a gap before the others do.
   */
  private long highestPossibleSequence() {
    boolean recentProgress = nowNanos - progressAtNanos < 2 * options.maxReorderWindow().toNanos();
    if (quacks.isCatchingUp() || (!recentProgress && isAnyReceiverStalled())) {
      return Long.MAX_VALUE;
    }
    long window = options.sendWindowBytes() / EntryCodec.OVERHEAD_BYTES + 1;
    return Math.max(gaps.highestReachable(log.offered()), quacks.highestConfirmed()) + window;
  }

  private boolean isAnyReceiverStalled() {
    return Arrays.stream(receivers)
        .anyMatch(each -> each.isStalledAtOrBefore(quacks.quacked(), nowNanos));
  }

  /** Updates the windows, and which paths are slow or dead. */
  private void updateEstimates(int receiver, Message.Acknowledge message) {
    windows.onSpuriousResends(receiver, message.spuriousResends(), nowNanos);
    windows.onAck(receiver, losses, quacks.arrived(), nowNanos);
    inFlightLimit.onArrived(quacks.arrived(), nowNanos);
    transit.onAck(nowNanos);
    slowPaths.onAck(nowNanos);
    deadPaths.onActivityReport(receiver, message.activeSenders(), nowNanos);
    log.setOthersSentUpTo(quacks.highestConfirmed());
  }

  /** Discards QUACKed entries, but retains those that a receiver still needs if there is room. */
  private void discardQuacked() {
    long neededAfter = Long.MAX_VALUE;
    for (ReceiverProgress receiver : receivers) {
      long durable = receiver.ack().durable();
      // Nothing is retained for a receiver that is served from history anyway.
      if (!log.needsHistory(durable)) {
        neededAfter = Math.min(neededAfter, durable);
      }
    }
    log.release(quacked(), neededAfter, nowNanos);
  }

  @Override
  protected Message.Probe probeFor(int receiver) {
    long firstMissing = receivers[receiver].ack().held() + 1;
    boolean unavailable = gaps.isUnavailable(firstMissing);
    // With Byzantine replicas the snapshot starts are always listed, because one sender's copy of
    // an entry may lack vouchers.
    if (!unavailable && !link.toleratesByzantine()) {
      return super.probeFor(receiver);
    }
    return new Message.Probe(
        quacked(), offered(), unavailable ? firstMissing : 0, gaps.startsAfter(firstMissing));
  }

  @Override
  public long historyWanted() {
    return backfill.historyWanted();
  }

  @Override
  public void history(Frame run, long nowNanos) {
    backfill.history(run);
  }

  @Override
  public void historyGone(long sequence, long[] starts, long nowNanos) {
    backfill.onUnavailable(sequence, starts);
  }

  @Override
  public void tick(long nowNanos) {
    this.nowNanos = nowNanos;
    vouching.tick(nowNanos);
    if (probes.isDue(nowNanos)) {
      probeAll();
      probes.onSent(nowNanos);
    }
  }

  @Override
  public long nextDeadlineNanos() {
    long otherDeadline = Math.min(throttle.pauseEndNanos(nowNanos), vouching.deadlineNanos());
    return Math.min(probes.nextNanos(), otherDeadline);
  }

  @Override
  public long offered() {
    return unsent.isEmpty() ? log.offered() : unsent.peekLast().last();
  }

  @Override
  public long quacked() {
    return Math.min(quacks.quacked(), log.offered());
  }

  /** Reports the load on the line between the sites to the backfill. */
  private final class LineState implements Backfill.Line {
    @Override
    public long queueNanos() {
      // So few bytes in flight cannot saturate the line, so their delay is not queueing.
      boolean queued = quacks.inFlightBytes() > MIN_QUEUE_BYTES && transit.isDataReported(nowNanos);
      return queued ? inFlightLimit.oldestNanos(nowNanos) : 0;
    }

    @Override
    public long limitBytes() {
      return inFlightLimit.bytes();
    }

    @Override
    public boolean carriesOldEntries() {
      return quacks.inFlightBytes() == 0 && transit.isDataArriving(nowNanos);
    }

    @Override
    public boolean isUnderWay(long sequence) {
      Run run = log.run(sequence);
      return run != null
          && transit.isUnderWay(run, losses.attempt(sequence), run.offeredAtNanos(), nowNanos);
    }
  }
}
