package io.picsou.core.quack;

import io.picsou.core.pace.Congestion;
import io.picsou.core.pace.ProgressTimeline;
import io.picsou.core.pace.RetransmissionTimeout;
import io.picsou.core.pace.UnconfirmedClaimTimer;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import java.util.Arrays;

/**
 * What another replica knows of one receiver: a sender of each receiver, and a receiver of each of
 * its peers. The rules of this package read it and note here what they conclude. Reports and other
 * events change it, questions do not. Not thread-safe.
 */
public final class ReceiverProgress {
  /** How a receiver is doing; the last that applies. */
  enum State {
    /** It has nearly all that a quorum has. */
    CURRENT,
    /** It has not reported yet, or lacks so much that its peers may soon have let it go. */
    LAGGING,
    /** It was caught lying. */
    BYZANTINE,
    /** It has owed a report for {@link #SILENCE_NANOS}, and may be down. */
    SILENT
  }

  /** How long a receiver may owe a report. */
  public static final long SILENCE_NANOS = 1_000_000_000;

  /** How long a receiver reports less than before until it is believed. */
  public static final long ROLLBACK_NANOS = 1_000_000_000;

  /** A sender as this receiver hears it. */
  static final class Path {
    boolean heard;

    /** How many of the sender's turns have arrived without being heard, and since when. */
    int unheardStripes;

    long sinceNanos;

    /** Whether the receiver has told that it does not hear the sender though it should. */
    boolean dead;
  }

  private final LinkOptions options;
  private Ack ack;
  private Ack lastReceived;
  private boolean reported;
  private long reportedAtNanos;

  /** When it reported before the last time; the first report counts as that, too. */
  long previousReportAtNanos;

  /** When it was first seen to have as much as now. */
  long progressAtNanos;

  /** Whether and since when it owes a report. */
  private boolean ackExpected;

  private long ackExpectedSinceNanos;

  /** That it still has what it has acknowledged, and that this exists. */
  private final UnconfirmedClaimTimer rollbackTimer = new UnconfirmedClaimTimer(ROLLBACK_NANOS);

  private final UnconfirmedClaimTimer impossibleAckTimer;
  private boolean byzantine;

  /** Old entries that a sender gives it, and digests of those that it doubts; null for a peer. */
  final Backfill.Stream entries;

  final Backfill.Stream digests;

  /** When it was seen to have which sequence, and something that was resent when. */
  ProgressTimeline highest;

  ProgressTimeline resent;
  long scannedAtNanos;

  /** What the asking sender's own entries need, queues included. */
  final RetransmissionTimeout timeout;

  /** How many entries it has had twice, and how many of them were not reacted to yet. */
  long spuriousResends;

  long newSpuriousResends;

  /** By sender. */
  final Path[] paths;

  boolean lags = true;
  final Congestion lag;
  long heldBytes;

  /**
   * One of the asking receiver's peers.
   *
   * @param durable what it is taken to have before it reports
   */
  public ReceiverProgress(LinkOptions options, long durable) {
    this(0, options, null, null);
    this.ack = new Ack(durable, durable, ack.phi());
    this.lastReceived = ack;
  }

  /** One of a link with so many senders, as one of these sees it. */
  public ReceiverProgress(
      int senders, LinkOptions options, Backfill.Stream entries, Backfill.Stream digests) {
    this.options = options;
    this.ack = new Ack(0, 0, new long[0]);
    this.entries = entries;
    this.digests = digests;
    this.impossibleAckTimer = new UnconfirmedClaimTimer(2 * options.maxReorderWindow().toNanos());
    this.timeout = new RetransmissionTimeout(ReorderWindows.initialNanos(options));
    this.paths = new Path[senders];
    Arrays.setAll(paths, sender -> new Path());
    this.lag = new Congestion(options.retentionBytes());
  }

  /**
   * Takes in a report. One that shows less than before proves nothing, because messages overtake
   * each other. But a receiver that goes on like that has rolled back, and begins anew.
   *
   * @return whether it is believed
   */
  public boolean onAck(Ack next, long nowNanos) {
    ackExpected = false;
    lastReceived = next;
    boolean rolledBack = rollbackTimer.check(ack.durable(), next.durable(), nowNanos);
    if (reported && next.durable() < ack.durable() && !rolledBack) {
      return false;
    }
    boolean restarted = !reported || rolledBack;
    if (restarted) {
      reported = true;
      reportedAtNanos = nowNanos;
      scannedAtNanos = nowNanos;
      highest = new ProgressTimeline(options.minReorderWindow().toNanos() / 4);
      resent = new ProgressTimeline(options.minReorderWindow().toNanos() / 4);
    }
    if (restarted || next.held() != ack.held()) {
      progressAtNanos = nowNanos;
    }
    previousReportAtNanos = reportedAtNanos;
    reportedAtNanos = nowNanos;
    ack = next;
    return true;
  }

  /** Everything up to here has arrived elsewhere, so a receiver that lacks some of it reports. */
  public void expectAck(long upTo, long nowNanos) {
    if (!ackExpected && ack.held() < upTo) {
      ackExpected = true;
      ackExpectedSinceNanos = nowNanos;
    }
  }

  /**
   * Compares what it acknowledges with the highest sequence that may exist.
   *
   * @return whether it goes on lying; true once in a while
   */
  public boolean checkForImpossibleAck(long highestPossible, long nowNanos) {
    boolean caught = impossibleAckTimer.check(ack.highest(), highestPossible, nowNanos);
    byzantine |= caught;
    return caught;
  }

  State state(long nowNanos) {
    if (isSilent(nowNanos)) {
      return State.SILENT;
    } else if (byzantine) {
      return State.BYZANTINE;
    }
    return lags ? State.LAGGING : State.CURRENT;
  }

  public boolean isSilent(long nowNanos) {
    return ackExpected && nowNanos - ackExpectedSinceNanos >= SILENCE_NANOS;
  }

  /** What it reported last, as far as that is believed. */
  public Ack ack() {
    return ack;
  }

  /** What it reported last, believed or not: peers ask and help by it at once. */
  public Ack lastReceived() {
    return lastReceived;
  }

  /** Whether it lacks an entry, as it has reported lately. */
  public boolean lacks(long sequence, long nowNanos) {
    return hasReportedRecently(nowNanos) && !lastReceived.shows(sequence);
  }

  /** Whether it goes no further than an entry, as it has reported lately. */
  public boolean isStalledAtOrBefore(long sequence, long nowNanos) {
    return hasReportedRecently(nowNanos) && lastReceived.held() <= sequence;
  }

  private boolean hasReportedRecently(long nowNanos) {
    return reported && nowNanos - reportedAtNanos < SILENCE_NANOS;
  }

  /**
   * Counts periods without progress, for what is to be done once in each.
   *
   * @return how many have passed if the last report is the first since then; otherwise -1
   */
  public long stalledPeriods(long periodNanos) {
    long periods = (reportedAtNanos - progressAtNanos) / periodNanos;
    boolean first = periods > (previousReportAtNanos - progressAtNanos) / periodNanos;
    return first || reportedAtNanos == progressAtNanos ? periods : -1;
  }
}
