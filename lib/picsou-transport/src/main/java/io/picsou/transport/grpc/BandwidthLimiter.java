package io.picsou.transport.grpc;

import io.picsou.core.cluster.Cluster;
import java.math.BigInteger;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes that all connections of one sender write. A connection reserves the time for one
 * slice, and reserves the next only when that slice is written. Busy connections therefore take
 * turns, and an idle or blocked one leaves its time to the others. Thread-safe.
 */
public final class BandwidthLimiter {
  /** The lowest rate of a sender, in bytes per second. The protocol's timeouts assume it. */
  public static final long MIN_SHARE = 32_000;

  /** How much unused time may be saved. It makes up for timers that fire late. */
  static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  private static final int SLICES_PER_SECOND = 200;

  /** Smaller slices would add too many packet headers. This is 20 ms at the lowest rate. */
  private static final int MIN_SLICE_BYTES = 640;

  private static final int MAX_SLICE_BYTES = 256 << 10;

  private final long bytesPerSecond;

  private boolean started;

  /** The time up to which slices are reserved. */
  private long reservedUntilNanos;

  private long throttledUntilNanos;
  private long throttledNanos;

  public BandwidthLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Returns a sender's share of the link's limit, which is in proportion to its stake.
   *
   * @throws IllegalArgumentException if the share is below {@link #MIN_SHARE}
   */
  public static long share(long limit, Cluster sending, int replica) {
    BigInteger stake = BigInteger.valueOf(sending.stake(replica));
    BigInteger total = BigInteger.valueOf(sending.totalStake());
    long share = BigInteger.valueOf(limit).multiply(stake).divide(total).longValueExact();
    if (share < MIN_SHARE) {
      BigInteger lowest =
          BigInteger.valueOf(MIN_SHARE)
              .multiply(total)
              .add(stake)
              .subtract(BigInteger.ONE)
              .divide(stake);
      throw new IllegalArgumentException(
          "the bandwidth limit leaves sender %s only %s bytes per second, but it needs %s; set it to at least %s"
              .formatted(replica, share, MIN_SHARE, lowest));
    }
    return share;
  }

  /** Returns the most bytes that a connection may reserve at once. */
  int sliceBytes() {
    return (int)
        Math.max(MIN_SLICE_BYTES, Math.min(MAX_SLICE_BYTES, bytesPerSecond / SLICES_PER_SECOND));
  }

  /** Reserves the time for a slice. Returns the nanoseconds until it may be written. */
  synchronized long reserve(int bytes, long nowNanos) {
    if (!started) {
      started = true;
      reservedUntilNanos = nowNanos;
      throttledUntilNanos = nowNanos;
    }
    long start = nowNanos + Math.max(-BURST_NANOS, reservedUntilNanos - nowNanos);
    reservedUntilNanos = start + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    long delay = Math.max(0, start - nowNanos);
    if (delay > 0) {
      throttledNanos += Math.min(delay, start - throttledUntilNanos);
      throttledUntilNanos = start;
    }
    return delay;
  }

  /** Returns the total time during which at least one slice waited for its turn. */
  public synchronized long throttledNanos() {
    return throttledNanos;
  }
}
