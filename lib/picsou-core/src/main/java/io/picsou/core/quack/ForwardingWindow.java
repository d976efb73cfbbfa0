package io.picsou.core.quack;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.gc.SentLog;
import io.picsou.core.pace.ProgressTimeline;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import java.util.Arrays;

/**
 * Shrinks the send window while the network between the receivers is the bottleneck
 * (docs/protocol.md, section 6). The paths' windows do not see most of its queues, because a quorum
 * can be complete before most forwards have arrived.
 *
 * <p>An entry has <i>spread</i> once all receivers have it, except for a stake of u. The window
 * starts at the first entry that has not, and holds what spreads within a target delay. It applies
 * only after acknowledgments have shown such a queue. On other links, the full send window keeps
 * the paths busy while a loss is repaired. Not thread-safe.
 *
 * <p>Receivers with a stake of r may claim an entry falsely, so the others that have it must form a
 * quorum by themselves. A piece occupies its path until it has spread. Deadlines and the start of a
 * catch-up allow for the time that the window needs to drain.
 */
public final class ForwardingWindow {
  /** A forward that takes longer than this shows a queue. */
  static final long QUEUE_NANOS = 150_000_000;

  /** The window holds this much traffic, in addition to two round trips. */
  static final long TARGET_NANOS = 750_000_000;

  /** It also has room for this many stripes of each sender, so that no sender is idle. */
  static final int MIN_STRIPES = 2;

  /** How long a sign of congestion counts. */
  static final long MEMORY_NANOS = 30_000_000_000L;

  /**
   * A receiver that makes no progress for this long is not waited for, nor is one that trails the
   * quorum by twice as long.
   */
  static final long STALL_NANOS = 5_000_000_000L;

  /** The duration of one sample of the rate. */
  static final long SAMPLE_NANOS = 1_000_000_000;

  /**
   * The weight of a sample. Entries spread in bursts, so only half of a high one counts at once.
   */
  private static final double GAIN = 0.25;

  private static final long NEVER = Long.MIN_VALUE;

  private static final class Receiver {
    long position;
    long movedAtNanos = NEVER;

    /** Whether it has lacked its next entry for a while after a quorum had it. */
    boolean waiting;

    /** Whether it reports and advances, and its peers still retain what it lacks. */
    boolean following;

    /** Whether it has not caught up since it stopped following. Its lag then shows no queue. */
    boolean recovering;

    /** How many entries it trailed by before it began to fall further behind. */
    long lag;

    long fallingBehindUntilNanos = NEVER;
  }

  private final QuackTracker quacks;
  private final Cluster cluster;
  private final SentLog log;
  private final Quorum quorum;
  private final LinkOptions options;
  private final int senders;
  private final Receiver[] receivers;
  private final ProgressTimeline arrivals = new ProgressTimeline(STALL_NANOS / 8);

  /** Two snapshots of the acknowledgments. The older one is at least {@link #QUEUE_NANOS} old. */
  private Ack[] older;

  private Ack[] newer;
  private long newerAtNanos = NEVER;
  private long congestedUntilNanos = NEVER;

  /** The stake that must have an entry, and the size of the log up to which it has all. */
  private long spreadStake;

  private long spreadBytes;

  /** The bytes that spread per nanosecond, and the start of the current sample. */
  private double rate;

  private long sampleBytes;
  private long sampleAtNanos = NEVER;
  private long bytes;

  public ForwardingWindow(QuackTracker quacks, LinkOptions options, int senders) {
    this.quacks = quacks;
    this.cluster = quacks.cluster;
    this.log = quacks.log;
    this.quorum = new Quorum(cluster);
    this.options = options;
    this.senders = senders;
    this.receivers = new Receiver[cluster.size()];
    Arrays.setAll(receivers, id -> new Receiver());
    this.bytes = options.sendWindowBytes();
    this.newer = acks();
  }

  /**
   * Moves and resizes the window after a receiver's acknowledgment.
   *
   * @param backlog whether new or old entries are waiting to be sent
   * @param rttNanos the round-trip time without queues
   */
  public void onAck(int id, boolean backlog, long rttNanos, long nowNanos) {
    Receiver receiver = receivers[id];
    long position = quacks.receivers[id].arrived();
    boolean moved = position > receiver.position;
    receiver.position = position;
    long spread = spread(nowNanos);
    if (moved) {
      onProgress(receiver, Math.max(0, spread - position), nowNanos);
    }
    receiver.waiting = isWaitingForPeers(id, position, nowNanos);
    long waiting = cluster.stakeOf(each -> receivers[each].waiting && !receivers[each].recovering);
    // A stake of r + 1 includes a correct receiver.
    if (backlog && moved && waiting >= cluster.honestStake()) {
      congestedUntilNanos = nowNanos + MEMORY_NANOS;
    }
    spreadBytes = Math.max(spreadBytes, log.bytesBefore(spread + 1));
    updateRate(nowNanos);
    bytes = options.sendWindowBytes();
    if (nowNanos < congestedUntilNanos) {
      long minBytes = Math.max(options.stripeBytes(), log.entryBytes()) * MIN_STRIPES * senders;
      bytes = Math.min(bytes, minBytes + (long) (rate * (TARGET_NANOS + 2 * rttNanos)));
    }
  }

  /** Returns up to which entry the log has spread. */
  private long spread(long nowNanos) {
    arrivals.record(quacks.arrived(), nowNanos);
    long minPosition = Math.max(log.first() - 1, arrivals.valueAt(2 * STALL_NANOS, nowNanos));
    for (int id = 0; id < receivers.length; id++) {
      ReceiverProgress progress = quacks.receivers[id];
      long position = receivers[id].position;
      boolean stalled =
          position < quacks.arrived() && nowNanos - progress.progressAtNanos > STALL_NANOS;
      receivers[id].following = !stalled && !progress.isSilent(nowNanos) && position >= minPosition;
      receivers[id].recovering =
          !receivers[id].following || (receivers[id].recovering && position < quacks.arrived());
    }
    long following = cluster.stakeOf(id -> receivers[id].following);
    // False acknowledgments must not complete the quorum.
    long correctQuorum = quacks.quackStake() + cluster.thresholds().r();
    spreadStake =
        Math.min(following, Math.max(following - cluster.thresholds().u(), correctQuorum));
    long spread =
        following == 0
            ? Long.MAX_VALUE
            : quorum.reached(
                id -> receivers[id].following ? receivers[id].position : 0, spreadStake);
    return Math.min(spread, Math.min(quacks.arrived(), log.offered()));
  }

  /** A receiver is falling behind if its lag grows by a window although it keeps advancing. */
  private void onProgress(Receiver receiver, long lag, long nowNanos) {
    long windowEntries = bytes / log.entryBytes();
    if (lag <= receiver.lag || receiver.movedAtNanos < nowNanos - 2 * STALL_NANOS) {
      receiver.lag = lag;
    } else if (lag - receiver.lag > windowEntries) {
      receiver.lag = lag;
      receiver.fallingBehindUntilNanos = nowNanos + MEMORY_NANOS;
    }
    receiver.movedAtNanos = nowNanos;
    if (lag == 0) {
      receiver.fallingBehindUntilNanos = NEVER;
    } else if (nowNanos < congestedUntilNanos && nowNanos < receiver.fallingBehindUntilNanos) {
      congestedUntilNanos = nowNanos + MEMORY_NANOS;
    }
  }

  private boolean isWaitingForPeers(int self, long position, long nowNanos) {
    if (newerAtNanos <= nowNanos - QUEUE_NANOS) {
      older = newer;
      newer = acks();
      newerAtNanos = nowNanos;
    }
    // A faulty peer forwards late or never, so only a stake above u shows a queue. If too few
    // receivers are left for that, all others do.
    long others = cluster.stakeOf(id -> id != self && receivers[id].following);
    long needed = Math.max(cluster.honestStake(), Math.min(cluster.quackStake(), others));
    // An entry that it had before was dropped as a forgery, or lost in a restart.
    return position < log.offered()
        && !older[self].shows(position + 1)
        && cluster.stakeOf(id -> older[id].shows(position + 1)) >= needed;
  }

  private Ack[] acks() {
    return Arrays.stream(quacks.receivers).map(ReceiverProgress::ack).toArray(Ack[]::new);
  }

  private void updateRate(long nowNanos) {
    double sample = (double) (spreadBytes - sampleBytes) / SAMPLE_NANOS;
    if (sampleAtNanos <= nowNanos - SAMPLE_NANOS) {
      rate += GAIN * (sample - rate);
      sampleAtNanos = nowNanos;
      sampleBytes = spreadBytes;
    }
    rate = Math.max(rate, sample / 2);
  }

  /** Returns whether this window is smaller than the send window. */
  public boolean isLimited() {
    return bytes < options.sendWindowBytes();
  }

  /** Returns whether the next entries must wait. */
  public boolean isFull() {
    return isLimited() && log.bytesBefore(log.offered() + 1) - spreadBytes >= bytes;
  }

  /** Returns whether the other senders have room for an entry, although their windows differ. */
  public boolean isReadable(long sequence) {
    return !isLimited() || log.bytesBefore(sequence) - spreadBytes <= bytes / 2;
  }

  /** Returns whether entries that have reached a quorum still occupy their path. */
  public boolean isSpreading(long first, long last) {
    return isLimited()
        && cluster.stakeOf(id -> quacks.receivers[id].ack().showsAll(first, last)) < spreadStake;
  }

  /**
   * Returns whether a receiver's NIC has no capacity left for new entries from senders. That
   * applies to at most one receiver, because the others could not forward the share of two.
   */
  public boolean isOverloaded(int id, long nowNanos) {
    if (nowNanos >= congestedUntilNanos) {
      return false;
    }
    int slowest = -1;
    for (int each = 0; each < receivers.length; each++) {
      if (nowNanos < receivers[each].fallingBehindUntilNanos
          && (slowest < 0 || receivers[each].position < receivers[slowest].position)) {
        slowest = each;
      }
    }
    return id == slowest;
  }

  /** Returns how long a forward may be queued: the time in which one window spreads. */
  public long queueNanos() {
    return isLimited() ? (long) Math.min(STALL_NANOS / 2.0, bytes / rate) : 0;
  }
}
