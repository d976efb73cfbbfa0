package io.picsou.core.baseline;

import io.picsou.core.protocol.LinkOptions;

/**
 * The resend timeouts of the baseline strategies. If later entries have arrived, the minimum
 * reordering window applies, because a stream is sent in order. Otherwise the timeout is estimated
 * from measured delays, within the same bounds as Picsou's.
 */
final class StreamTimeouts {
  /** The minimum timeout, as a multiple of the minimum reordering window. */
  static final int TIMEOUT_FACTOR = 4;

  /** The timeout before the first measurement, as a multiple of the same window. */
  private static final int INITIAL_FACTOR = 20;

  private final long minNanos;
  private final long maxNanos;
  private final RetransmissionTimeout delay;

  /** The entry whose delay is being measured, or 0. */
  private long sampledSequence;

  private long sampledAtNanos;

  StreamTimeouts(LinkOptions options) {
    this.minNanos = options.minReorderWindow().toNanos();
    this.maxNanos = options.maxReorderWindow().toNanos();
    this.delay = new RetransmissionTimeout(INITIAL_FACTOR * minNanos);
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

  /** Cancels the current measurement, because a resend makes it ambiguous. */
  void onResend() {
    sampledSequence = 0;
  }

  long gapNanos() {
    return minNanos;
  }

  long timeoutNanos() {
    return Math.min(maxNanos, Math.max(TIMEOUT_FACTOR * minNanos, delay.nanos()));
  }
}
