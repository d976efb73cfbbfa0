package io.picsou.core.quack;

import io.picsou.core.cluster.Tally;
import io.picsou.core.gc.SentLog;
import io.picsou.core.pace.Congestion;

/**
 * Pauses a sender for slow receivers, which would otherwise need entries that nobody retains
 * (docs/protocol.md, section 7, "Slow receivers", says for whom and how long). Not thread-safe.
 *
 * <p>A long pause for any single receiver would halve the throughput of large clusters, and a liar
 * could use it.
 */
public final class SlowReceiverThrottle {
  /** The pause for a receiver that makes progress while more than u lag. */
  static final long LONG_PAUSE_NANOS = 30 * Congestion.PATIENCE_NANOS;

  /** The most that a receiver may lack, as a part of the retention, before it lags. */
  static final int MAX_LAG_DIVISOR = 2;

  /** The least: some receivers always lack a little. */
  static final int MIN_LAG_DIVISOR = 8;

  private final QuackTracker quacks;
  private final long retentionBytes;

  /**
   * @param retentionBytes how much receivers keep for peers that lag
   */
  public SlowReceiverThrottle(QuackTracker quacks, long retentionBytes) {
    this.quacks = quacks;
    this.retentionBytes = retentionBytes;
  }

  /** A receiver has reported. */
  public void onAck(int id, long nowNanos) {
    SentLog log = quacks.log;
    ReceiverProgress receiver = quacks.receivers[id];
    long held = receiver.ack().held();
    long bytes = log.needsHistory(held) ? 0 : log.bytesBefore(held + 1);
    long quackedBytes = log.bytesBefore(quacks.quacked() + 1);
    long inFlightBytes = log.bytesBefore(log.offered() + 1) - quackedBytes;
    receiver.lags = quackedBytes - bytes > limitBytes(inFlightBytes);
    receiver.lag.observe(receiver.lags, bytes - receiver.heldBytes, nowNanos);
    receiver.heldBytes = bytes;
  }

  /** Bytes in flight will be QUACKed during a pause too, and peers must still retain the rest. */
  private long limitBytes(long inFlightBytes) {
    long max = Math.min(retentionBytes / MAX_LAG_DIVISOR, retentionBytes - inFlightBytes);
    return Math.max(retentionBytes / MIN_LAG_DIVISOR, max);
  }

  /** Until when to pause, if no receiver reports before; {@link Long#MAX_VALUE} for no pause. */
  public long pauseEndNanos(long nowNanos) {
    Tally lagging = new Tally(quacks.cluster);
    Tally faulty = new Tally(quacks.cluster); // or lagging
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
        end = Math.max(end, start + Congestion.PATIENCE_NANOS);
        longEnd = Math.max(longEnd, Math.max(start, progress) + Congestion.PATIENCE_NANOS);
      }
    }
    if (faulty.stake() > quacks.cluster.thresholds().u()) { // one of them is correct
      end = longEnd;
    } else if (!lagging.isWorthAPause()) {
      return Long.MAX_VALUE;
    }
    return end - nowNanos > 0 ? end : Long.MAX_VALUE;
  }
}
