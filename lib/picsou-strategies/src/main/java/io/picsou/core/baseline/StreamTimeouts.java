package io.picsou.core.baseline;

import io.picsou.core.pace.RetransmissionTimeout;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.quack.ReorderWindows;

/**
 * How long an acknowledgment may stay away: where later entries have arrived, the shortest
 * reordering window, for a stream is in order; otherwise a time-out that is learnt from how long
 * entries take to arrive, with the bounds that Picsou uses.
 */
final class StreamTimeouts {
  private final long minNanos;
  private final long maxNanos;
  private final RetransmissionTimeout delay;

  /** The entry being timed, 0 for none. */
  private long sampledSequence;

  private long sampledAtNanos;

  StreamTimeouts(LinkOptions options) {
    this.minNanos = options.minReorderWindow().toNanos();
    this.maxNanos = options.maxReorderWindow().toNanos();
    this.delay = new RetransmissionTimeout(ReorderWindows.initialNanos(options));
  }

  void onOffered(long sequence, long nowNanos) {
    if (sampledSequence == 0) {
      sampledSequence = sequence;
      sampledAtNanos = nowNanos;
    }
  }

  void onArrived(long upTo, long nowNanos) {
    if (sampledSequence > 0 && upTo >= sampledSequence) {
      sampledSequence = 0;
      delay.sample(nowNanos - sampledAtNanos);
    }
  }

  /** Something was repeated: what is being timed teaches nothing. */
  void onResend() {
    sampledSequence = 0;
  }

  long gapNanos() {
    return minNanos;
  }

  long timeoutNanos() {
    return Math.min(maxNanos, Math.max(ReorderWindows.TIMEOUT_FACTOR * minNanos, delay.nanos()));
  }
}
