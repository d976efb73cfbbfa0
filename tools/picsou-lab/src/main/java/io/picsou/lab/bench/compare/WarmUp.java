package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.compare.CompareOptions.Timing;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides when the warm-up is over. The minimum time must have passed, the JIT compilers of all
 * JVMs including Kafka's brokers must be quiet, and throughput must have stopped rising. A fixed
 * time would penalize the system that has more code to compile.
 *
 * <p>A system with faulty replicas stalls until it has detected them. If the measurement began
 * then, it would count entries that were committed and sent during the warm-up. Under a fixed load,
 * such a system must therefore also have caught up with its source.
 */
final class WarmUp {
  /** The warm-up ends in any case after this multiple of the minimum time. */
  private static final int MAX_EXTENSION = 8;

  /**
   * The compilers are quiet if they used at most this share of one CPU during the last half of the
   * minimum time. The window is that long because code that runs only a few hundred times per
   * second is compiled late, in bursts that are seconds apart.
   */
  private static final double QUIET_CPU_SHARE = 0.05;

  /** Throughput is steady if it rose by at most this factor from one window to the next. */
  private static final double STEADY_GROWTH = 1.03;

  /** A system has caught up if it lacks at most the entries of this many seconds. */
  private static final double CAUGHT_UP_SECONDS = 0.25;

  private final double minSeconds;
  private final double catchUpRate;
  private final Guarantee guarantee;
  private final Deque<FleetSample> laterHalf = new ArrayDeque<>();
  private final Deque<FleetSample> earlierHalf = new ArrayDeque<>();

  /**
   * @param catchUpRate the entries per second of the load with which the system must have caught
   *     up, or 0 if it need not
   */
  WarmUp(Timing timing, Guarantee guarantee, double catchUpRate) {
    this.catchUpRate = catchUpRate;
    this.minSeconds = timing.warmupSeconds();
    this.guarantee = guarantee;
  }

  /**
   * Adds a sample, and returns true if the warm-up is over.
   *
   * @param seconds the time since the start of the run
   */
  boolean over(double seconds, FleetSample now) {
    long half = (long) (minSeconds / 2 * 1e9);
    for (FleetSample old : slide(laterHalf, now, half)) {
      slide(earlierHalf, old, half);
    }
    return seconds >= MAX_EXTENSION * minSeconds
        || (seconds >= minSeconds && quiet(now) && steady(now) && caughtUp(now));
  }

  private boolean caughtUp(FleetSample now) {
    return catchUpRate == 0
        || now.committed().isEmpty()
        || now.committed(0) - now.progress(0, guarantee) <= CAUGHT_UP_SECONDS * catchUpRate;
  }

  /** Adds a sample to a window of the given length, and returns the samples that drop out of it. */
  private static Deque<FleetSample> slide(Deque<FleetSample> window, FleetSample now, long nanos) {
    Deque<FleetSample> old = new ArrayDeque<>();
    window.add(now);
    while (now.nanos() - second(window).nanos() >= nanos && window.size() > 1) {
      old.add(window.remove());
    }
    return old;
  }

  /** Returns the second oldest sample of a window, or its only one. */
  private static FleetSample second(Deque<FleetSample> window) {
    return window.stream().skip(1).findFirst().orElse(window.element());
  }

  private boolean quiet(FleetSample now) {
    FleetSample middle = laterHalf.element();
    return now.compileNanos() - middle.compileNanos()
        <= QUIET_CPU_SHARE * (now.nanos() - middle.nanos());
  }

  private boolean steady(FleetSample now) {
    FleetSample middle = laterHalf.element();
    return !earlierHalf.isEmpty()
        && rate(middle, now) <= STEADY_GROWTH * rate(earlierHalf.element(), middle);
  }

  private double rate(FleetSample from, FleetSample to) {
    double nanos = Math.max(1, to.nanos() - from.nanos());
    return (to.progress(0, guarantee) - from.progress(0, guarantee)) / nanos;
  }
}
