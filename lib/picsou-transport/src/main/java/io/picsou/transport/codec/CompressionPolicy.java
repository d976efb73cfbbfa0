package io.picsou.transport.codec;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides which batches of a sender are worth compressing. All of its connections share one policy,
 * because they carry the same kind of data and use the same thread. Only that thread may use it.
 *
 * <p>The rules are stated in CPU time, so none needs to know the network's speed. On a slow
 * network, compression takes so little time that every batch is compressed.
 *
 * <ul>
 *   <li>After a sample of data that does not compress, compression pauses for a multiple of the
 *       time that the sample took. The multiple grows with each such sample.
 *   <li>Compression may take a third of the thread's time. Further batches are sent as they are, so
 *       a network that is faster than zstd still fills.
 *   <li>From 2 s after a sample has compressed, the level is high as long as compression takes at
 *       most a sixteenth of the time. The CPU is not the bottleneck then.
 * </ul>
 */
public final class CompressionPolicy {
  /** The bytes by which data is judged. Single small batches vary too much. */
  static final int SAMPLE_BYTES = 64 << 10;

  /** The size, relative to the original, above which a sample does not count as compressible. */
  private static final double MAX_RELATIVE_SIZE = 0.8;

  static final int MIN_PAUSE_FACTOR = 8;
  static final int MAX_PAUSE_FACTOR = 512;
  static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time that must pass for each nanosecond of compression. */
  static final int TIME_FACTOR = 3;

  /** How much unused time may be saved for a burst. */
  static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** It takes about half the time of zstd's default level 3, for up to 3% more bytes. */
  static final int FAST_LEVEL = 1;

  /** It takes several times as long, and saves about 13% of the bytes of Kubernetes objects. */
  static final int HIGH_LEVEL = 7;

  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A smaller share would not suffice to fill a line of 5 Mbit/s with Kubernetes objects. */
  private static final long HIGH_LEVEL_BUDGET_NANOS = PERIOD_NANOS / 16;

  /** The minimum time at the fast level. Each change of the level discards zstd's window. */
  private static final long FAST_LEVEL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LongSupplier cpuClock;
  private long pausedUntilNanos;

  /** The time up to which past compression has used its share. */
  private long spentUntilNanos;

  private int pauseFactor = MIN_PAUSE_FACTOR;
  private long sampleBytes;
  private long sampleCompressedBytes;
  private long sampleNanos;
  private boolean everCompressible;
  private long periodStartNanos;
  private long periodCostNanos;
  private long fastUntilNanos;

  public CompressionPolicy(long nowNanos) {
    this(threadClock(), nowNanos);
  }

  CompressionPolicy(LongSupplier cpuClock, long nowNanos) {
    this.cpuClock = cpuClock;
    this.pausedUntilNanos = nowNanos;
    this.periodStartNanos = nowNanos;
    this.fastUntilNanos = nowNanos;
    this.spentUntilNanos = nowNanos - BURST_NANOS;
  }

  /** Elapsed time would count pauses of a busy machine as the cost of compression. */
  private static LongSupplier threadClock() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled()
        ? threads::getCurrentThreadCpuTime
        : System::nanoTime;
  }

  boolean allows(long nowNanos) {
    return nowNanos - pausedUntilNanos >= 0 && nowNanos - spentUntilNanos >= 0;
  }

  int level(long nowNanos) {
    return everCompressible && nowNanos - fastUntilNanos >= 0 ? HIGH_LEVEL : FAST_LEVEL;
  }

  /** Reads the clock by which the cost of compression is measured. */
  long cpuNanos() {
    return cpuClock.getAsLong();
  }

  /** Records the result and the CPU time of compressing one batch. */
  void compressed(int bytes, int compressedBytes, long costNanos, long nowNanos) {
    long cost = Math.max(0, Math.min(costNanos, MAX_PAUSE_NANOS));
    long saved = Math.min(BURST_NANOS, nowNanos - spentUntilNanos);
    spentUntilNanos = nowNanos - saved + cost * TIME_FACTOR;
    if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
      periodStartNanos = nowNanos;
      periodCostNanos = 0;
    }
    periodCostNanos += cost;
    if (periodCostNanos > HIGH_LEVEL_BUDGET_NANOS) {
      fastUntilNanos = nowNanos + FAST_LEVEL_NANOS;
    }
    sampleBytes += bytes;
    sampleCompressedBytes += compressedBytes;
    sampleNanos += cost;
    if (sampleBytes < SAMPLE_BYTES) {
      return;
    }
    if (sampleCompressedBytes > sampleBytes * MAX_RELATIVE_SIZE) {
      pausedUntilNanos = nowNanos + Math.min(MAX_PAUSE_NANOS, sampleNanos * pauseFactor);
      pauseFactor = Math.min(MAX_PAUSE_FACTOR, 2 * pauseFactor);
    } else {
      if (!everCompressible) {
        // One period at the fast level shows whether the high one can fit its budget.
        fastUntilNanos = Math.max(fastUntilNanos, nowNanos + PERIOD_NANOS);
      }
      everCompressible = true;
      pauseFactor = MIN_PAUSE_FACTOR;
    }
    sampleBytes = 0;
    sampleCompressedBytes = 0;
    sampleNanos = 0;
  }
}
