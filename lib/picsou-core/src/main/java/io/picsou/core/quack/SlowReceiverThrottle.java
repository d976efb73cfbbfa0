package io.picsou.core.quack;

import io.picsou.core.cluster.Tally;
import io.picsou.core.gc.SentLog;
import io.picsou.core.pace.CongestionTimer;

/**
 * Pauses a sender for slow receivers, which would otherwise fall so far behind that no peer retains
 * the entries that they need. The table in docs/protocol.md, section 7, gives the conditions and
 * durations. Not thread-safe.
 *
 * <p>A long pause for any single receiver would halve the throughput of large clusters, and a
 * Byzantine receiver could abuse it.
 */
public final class SlowReceiverThrottle {
  /**
   * How long to pause for a receiver that makes progress, while receivers with a stake above u are
   * lagging or faulty.
   */
  static final long LONG_PAUSE_NANOS = 30 * CongestionTimer.MAX_PAUSE_NANOS;

  /**
   * A receiver lags at the latest when it lacks more than the retention buffer divided by this
   * number.
   */
  static final int MAX_LAG_DIVISOR = 2;

  /**
   * A receiver never lags while it lacks at most the retention buffer divided by this number,
   * because some receivers always trail a little.
   */
  static final int MIN_LAG_DIVISOR = 8;

  private final QuackTracker quacks;
  private final long retentionBytes;
  private boolean slowNetwork;

  /**
   * @param retentionBytes how much receivers keep for peers that lag
   */
  public SlowReceiverThrottle(QuackTracker quacks, long retentionBytes) {
    this.quacks = quacks;
    this.retentionBytes = retentionBytes;
  }

  /** Records whether the network between the receivers limits the link. */
  public void setSlowNetwork(boolean slowNetwork) {
    this.slowNetwork = slowNetwork;
  }

  /** Updates whether a receiver lags, after its acknowledgment. */
  public void onAck(int id, long nowNanos) {
    SentLog log = quacks.log;
    ReceiverProgress receiver = quacks.receivers[id];
    long bytes = bytesUpTo(receiver.ack().held());
    long quackedBytes = log.bytesBefore(quacks.quacked() + 1);
    long inFlightBytes = log.bytesBefore(log.offered() + 1) - quackedBytes;
    // Entries that wait for a slow disk fill the receive window, which then drops all that are in
    // flight.
    long unwrittenBytes = quackedBytes - bytesUpTo(quacks.acknowledged(id));
    receiver.lags =
        quackedBytes - bytes > limitBytes(inFlightBytes)
            || unwrittenBytes > retentionBytes / MAX_LAG_DIVISOR;
    receiver.lag.observe(receiver.lags, bytes - receiver.heldBytes, nowNanos);
    receiver.heldBytes = bytes;
  }

  private long bytesUpTo(long sequence) {
    return quacks.log.needsHistory(sequence) ? 0 : quacks.log.bytesBefore(sequence + 1);
  }

  /**
   * The limit is lower while much data is in flight. That data is QUACKed even during a pause, and
   * peers must retain it too.
   */
  private long limitBytes(long inFlightBytes) {
    long max = Math.min(retentionBytes / MAX_LAG_DIVISOR, retentionBytes - inFlightBytes);
    return Math.max(retentionBytes / MIN_LAG_DIVISOR, max);
  }

  /**
   * Returns when the pause ends unless another acknowledgment arrives, or {@link Long#MAX_VALUE} if
   * there is no pause.
   */
  public long pauseEndNanos(long nowNanos) {
    Tally lagging = new Tally(quacks.cluster);
    // Lagging receivers count as faulty too.
    Tally faulty = new Tally(quacks.cluster);
    long end = nowNanos;
    long longEnd = nowNanos;
    for (int id = 0; id < quacks.receivers.length; id++) {
      ReceiverProgress receiver = quacks.receivers[id];
      ReceiverProgress.State state = receiver.state(nowNanos);
      if (state != ReceiverProgress.State.CURRENT) {
        faulty.add(id);
      }
      if (state == ReceiverProgress.State.LAGGING && receiver.lag.lasts()) {
        lagging.add(id);
        long start = receiver.lag.sinceNanos();
        long progress = Math.min(receiver.progressAtNanos, start + LONG_PAUSE_NANOS);
        // On a fast link, the CPUs are the limit, and a catch-up would cost more than the pauses.
        if (!slowNetwork || !receiver.lag.isPersistent()) {
          end = Math.max(end, start + CongestionTimer.MAX_PAUSE_NANOS);
        }
        longEnd = Math.max(longEnd, Math.max(start, progress) + CongestionTimer.MAX_PAUSE_NANOS);
      }
    }
    // If more than u appear faulty, at least one of them is correct. A smaller quorum does
    // not depend on that one.
    long u = quacks.cluster.thresholds().u();
    if (faulty.stake() > u && quacks.quackStake() > u) {
      end = longEnd;
    } else if (!lagging.isWorthAPause()) {
      return Long.MAX_VALUE;
    }
    return end - nowNanos > 0 ? end : Long.MAX_VALUE;
  }
}
