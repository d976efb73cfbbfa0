package io.picsou.core.picsou;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.LogGaps;
import io.picsou.core.gc.SentLog;
import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.half.AbstractSender;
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
import io.picsou.core.quack.SlowReceiverThrottle;
import io.picsou.core.schedule.Schedule;
import io.picsou.core.schedule.Stripes;
import java.util.Arrays;
import java.util.List;

/**
 * One replica's sending half of a link (docs/protocol.md, sections 3, 5, 6 and 7). It sends its
 * share of the stream, counts acknowledgments into QUACKs, resends lost entries when its turn
 * comes, helps receivers that lack old ones, and forgets what is QUACKed.
 */
public final class PicsouSender extends AbstractSender {
  private final int phi;
  private final LinkOptions options;
  private final ProbeTimer probes;
  private final SenderVouching vouching;

  /** What this sender's log lacks, whatever the configuration. */
  private final LogGaps gaps = new LogGaps();

  private long nowNanos;

  /** Whether it has refused the next entries of its log. */
  private boolean offerRefused;

  /** When acknowledgments last showed something new. */
  private long progressAtNanos;

  // The next fields belong to one configuration of the link: first what the paper has.
  private ReceiverProgress[] receivers;
  private Stripes stripes;
  private Schedule schedule;
  private SentLog log;
  private QuackTracker quacks;
  private LossDetector losses;
  private Backfill backfill;
  // And what makes it faster.
  private ReorderWindows windows;
  private DeadPathDetector deadPaths;
  private SlowReceiverThrottle throttle;

  /**
   * @param self this replica's id in the sending cluster
   * @param after everything up to this sequence is QUACKed already; the stream continues after it
   */
  public PicsouSender(Link link, int self, LinkOptions options, long after) {
    super(link, self);
    this.vouching = new SenderVouching(self, options, this::transmit);
    this.phi = Math.max(1, options.phi());
    this.options = options;
    this.probes = new ProbeTimer(options.maxReorderWindow().toNanos());
    reset(after, after);
  }

  /** Starts under a configuration with an empty log that continues after a sequence. */
  private void reset(long quacked, long after) {
    int senders = link.sending().size();
    stripes = Stripes.of(senders, options.stripe(), options.stripeBytes(), phi);
    schedule = new Schedule(link);
    log = new SentLog(senders, options, after);
    backfill = new Backfill(log, gaps, options);
    receivers = new ReceiverProgress[link.receiving().size()];
    Arrays.setAll(receivers, this::newProgress);
    boolean fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    boolean fromLists = !link.toleratesLies(); // or receivers list what they may drop again
    quacks = new QuackTracker(link.receiving(), fromMemory, fromLists, quacked, receivers, log);
    windows = new ReorderWindows(link, self, options, receivers);
    losses = new LossDetector(phi, quacks, windows, schedule, this::onLost);
    deadPaths = new DeadPathDetector(schedule, quacks);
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
    retained.forEach(run -> dispatch(run, true));
    release();
    probeAll();
    probes.onProgress(nowNanos, windows.timeoutNanos(), quacked() == log.offered());
  }

  @Override
  public boolean offer(Frame run, long nowNanos) {
    this.nowNanos = nowNanos;
    boolean blocked = gaps.onOffered(run, log.offered()) && !resumeAfterGap(run.first());
    offerRefused = blocked || !log.fits(run) || throttle.pauseEndNanos(nowNanos) != Long.MAX_VALUE;
    if (offerRefused) {
      return false;
    }
    dispatch(run, false);
    release();
    probes.onOffered(nowNanos, windows.timeoutNanos());
    return true;
  }

  /** Goes on behind a gap, as if opened anew, once receivers have what others had there. */
  private boolean resumeAfterGap(long start) {
    boolean passed = quacks.quacked() >= start - 1;
    if (passed) {
      reset(quacks.quacked(), start - 1);
      probeAll();
    }
    probes.onOffered(
        nowNanos, windows.timeoutNanos()); // and until then receivers hear of the start
    return passed;
  }

  /** Cuts a run into turns, and sends those that are this sender's. */
  private void dispatch(Frame run, boolean resend) {
    vouching.onOffered(run, nowNanos);
    run.cut(
        stripes::stripe,
        stripes::remainingInStripe,
        (piece, stripe) -> sendIfAssigned(log.append(piece, stripe, nowNanos), resend));
  }

  private void sendIfAssigned(Run run, boolean resend) {
    Frame frame = run.frame();
    if (frame.last() <= quacks.arrived() || quacks.showsAll(frame.first(), frame.last())) {
      return; // others were quicker
    }
    int sender = schedule.sender(run.stripe(), 0);
    int receiver = schedule.receiver(run.stripe(), 0);
    if (frame.last() <= quacks.arrived() + phi) { // acknowledgments show when it arrives
      windows.onOffered(sender, receiver, frame.last(), run.offeredAtNanos());
    }
    boolean skipReceiver = // it may be down, and will need older entries first when it returns
        receivers[receiver].isSilent(nowNanos)
            && log.needsHistory(receivers[receiver].ack().durable());
    if (sender == self && !skipReceiver) {
      entriesResent += resend ? frame.count() : 0;
      send(receiver, frame, resend, quacked());
    }
    int attempt = deadPaths.firstAlive(run.stripe(), 0, nowNanos);
    if (attempt > 0 && schedule.sender(run.stripe(), attempt) == self) {
      losses.startAt(attempt, run, nowNanos);
      resend(run, frame, attempt);
    }
  }

  private void resend(Run run, Frame part, int attempt) {
    entriesResent += part.count();
    send(schedule.receiver(run.stripe(), attempt), part, true, quacked());
  }

  private int onLost(Run run, Frame part, int attempt) {
    windows.onLost(schedule.sender(run.stripe(), attempt), nowNanos);
    log.onLost(run);
    probes.onProgress(nowNanos, windows.timeoutNanos(), false); // a new attempt has its own time
    int next = deadPaths.firstAlive(run.stripe(), attempt + 1, nowNanos);
    if (schedule.sender(run.stripe(), next) == self) {
      resend(run, part, next);
    }
    return next;
  }

  private void sendBackfill(int receiver, List<Frame> frames) {
    for (Frame frame : frames) {
      entriesFromHistory += frame.count();
      send(receiver, frame, true, quacked());
    }
  }

  @Override
  protected boolean onMessage(Peer peer, Message message, long nowNanos) {
    this.nowNanos = nowNanos;
    if (peer.side() != Side.RECEIVING) {
      return false;
    } else if (message instanceof Message.Acknowledge acknowledge) {
      onAck(peer, acknowledge);
    } else if (message instanceof Message.Doubt doubt) {
      vouching.onRequest(nowNanos);
      backfill.onDoubt(receivers[peer.replica()], doubt.first(), doubt.last(), nowNanos);
    } else {
      return false;
    }
    return true;
  }

  /**
   * Believes an acknowledgment, learns from it, then acts. An overtaken one must teach nothing. And
   * whether an entry is lost, who resends it and what may be forgotten depend on all that is known,
   * this acknowledgment included.
   */
  private void onAck(Peer peer, Message.Acknowledge message) {
    if (acksReceived++ == 0) {
      progressAtNanos = nowNanos; // a clock may begin anywhere, even below zero
    }
    int receiver = peer.replica();
    long before = quacks.arrived() + quacks.quacked();
    if (!quacks.onAck(receiver, message.ack(), nowNanos)) {
      probes.onOffered(nowNanos, windows.timeoutNanos()); // soon shows whether it has rolled back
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
    if (backfill.onAck(receivers[receiver], self, senders, quacks.arrived(), nowNanos)) {
      if (offerRefused) { // and does not learn of later starts by what it is offered
        backfill.searchStarts(receivers[receiver], link.toleratesLies());
      }
      probe(receiver);
    }
    release();
    throttle.onAck(receiver, nowNanos);
  }

  /**
   * The highest sequence that a receiver can have. Others may be ahead of this replica, but no
   * sender is further ahead of a QUACK than a window. Only where others stand still for long, a
   * receiver may have gone on before they do, behind what all of them lack.
   */
  private long highestPossibleSequence() {
    boolean progress = nowNanos - progressAtNanos < 2 * options.maxReorderWindow().toNanos();
    if (quacks.isCatchingUp() || (!progress && isAnyReceiverStalled())) {
      return Long.MAX_VALUE;
    }
    long window = options.sendWindowBytes() / EntryCodec.OVERHEAD_BYTES + 1;
    return Math.max(gaps.highestReachable(log.offered()), quacks.highestConfirmed()) + window;
  }

  private boolean isAnyReceiverStalled() {
    return Arrays.stream(receivers)
        .anyMatch(each -> each.isStalledAtOrBefore(quacks.quacked(), nowNanos));
  }

  /** Updates how long entries take, which paths are dead and how far other senders are. */
  private void updateEstimates(int receiver, Message.Acknowledge message) {
    windows.onSpuriousResends(receiver, message.needless(), nowNanos);
    windows.onAck(receiver, losses, quacks.arrived(), nowNanos);
    deadPaths.onActivityReport(receiver, message.heard(), nowNanos);
    log.setOthersSentUpTo(quacks.highestConfirmed());
  }

  private void release() {
    long needed = Long.MAX_VALUE;
    for (ReceiverProgress receiver : receivers) {
      long durable = receiver.ack().durable();
      // A receiver that needs history gets everything from there until it is close.
      needed = log.needsHistory(durable) ? needed : Math.min(needed, durable);
    }
    log.release(quacked(), needed, nowNanos);
  }

  @Override
  protected Message.Probe probeFor(int receiver) {
    long firstMissing = receivers[receiver].ack().held() + 1;
    boolean unavailable = gaps.isUnavailable(firstMissing);
    return unavailable
            || link.toleratesLies() // then it may be of no use that one sender has an entry
        ? new Message.Probe(
            quacked(), offered(), unavailable ? firstMissing : 0, gaps.startsAfter(firstMissing))
        : super.probeFor(receiver);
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
    long others = Math.min(throttle.pauseEndNanos(nowNanos), vouching.deadlineNanos());
    return Math.min(probes.nextNanos(), others);
  }

  @Override
  public long offered() {
    return log.offered();
  }

  @Override
  public long quacked() {
    return Math.min(quacks.quacked(), log.offered());
  }
}
