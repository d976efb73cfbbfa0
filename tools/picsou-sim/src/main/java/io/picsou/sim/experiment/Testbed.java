package io.picsou.sim.experiment;

import io.picsou.sim.net.NetworkOptions;
import io.picsou.sim.net.NetworkOptions.Chances;
import io.picsou.sim.net.NetworkOptions.Cpu;
import io.picsou.sim.net.NetworkOptions.Delays;
import io.picsou.sim.net.NetworkOptions.Rates;

/**
 * The machines and the network that an experiment runs on (docs/design/simulator.md). Immutable.
 *
 * @param nicBits bits per second of each replica's network card, in and out each
 * @param pairBits bits per second from a replica of one cluster to one of the other, or {@link
 *     NetworkOptions#UNLIMITED}
 * @param roundTripNanos between the clusters
 * @param batching how messages to one peer are batched
 * @param costs the CPU costs
 */
public record Testbed(
    long nicBits, long pairBits, long roundTripNanos, Batching batching, Costs costs) {
  /** The one-way delay within a data center. */
  static final long LOCAL_NANOS = 50_000;

  private static final long JITTER_NANOS = 20_000;

  /** Above this rate, a full send window passes a NIC within half a second. */
  private static final long MAX_SLOW_NIC_BITS = 500_000_000;

  /**
   * The batching and flow control of one connection.
   *
   * @param bytes the size at which a batch is sent immediately
   * @param lingerNanos how long a smaller batch waits for more messages
   * @param windowBytes the flow control window
   * @param queueBytes the capacity of the queue for one peer, which counts as congested when it is
   *     half full
   */
  public record Batching(int bytes, long lingerNanos, long windowBytes, long queueBytes) {}

  /**
   * CPU costs.
   *
   * @param cores the number of cores that share the incoming traffic
   * @param intake the cost of receiving and verifying entries, on one core
   * @param reading a sender's cost of reading the log, including other senders' stripes, on one
   *     core
   * @param nanosPerMessage the protocol thread's cost for each incoming or outgoing message
   */
  public record Costs(int cores, Work intake, Work reading, double nanosPerMessage) {
    long intakeNanos(long bytes, long entries) {
      return (long) (intake.nanos(bytes, entries) / cores);
    }
  }

  /** The CPU cost of processing entries. */
  public record Work(double nanosPerByte, double nanosPerEntry) {
    double nanos(long bytes, long entries) {
      return nanosPerByte * bytes + nanosPerEntry * entries;
    }
  }

  /** The batch settings of the paper, with the windows and queues of the real transport. */
  private static final Batching PUBLISHED = new Batching(200_000, 1_000_000, 2 << 20, 8 << 20);

  /** Measured with this implementation: see docs/design/simulator.md. */
  private static final Costs MEASURED = new Costs(8, new Work(0.9, 12), new Work(0.05, 31), 500);

  /** Returns the paper's testbed: 15 Gbit/s, 8 vCPUs and one data center. */
  public static Testbed published() {
    return new Testbed(
        15_000_000_000L, NetworkOptions.UNLIMITED, 4 * LOCAL_NANOS, PUBLISHED, MEASURED);
  }

  /** Returns a copy with another NIC bandwidth. */
  public Testbed withNic(long bits) {
    return new Testbed(bits, pairBits, roundTripNanos, batching, costs);
  }

  /**
   * Returns a copy with the clusters in different regions. Windows and queues grow to cover the
   * bandwidth-delay product.
   */
  public Testbed withRegions(long newPairBits, long newRoundTripNanos) {
    long fits = (long) (newPairBits / 8e9 * newRoundTripNanos);
    Batching wide =
        new Batching(
            batching.bytes(),
            batching.lingerNanos(),
            Math.max(batching.windowBytes(), 2 * fits),
            Math.max(batching.queueBytes(), 4 * fits));
    return new Testbed(nicBits, newPairBits, newRoundTripNanos, wide, costs);
  }

  /**
   * Returns whether the NICs are the limit, and are so slow that a single connection can queue for
   * seconds. Faster NICs are simulated with one queue, which takes far less time.
   */
  boolean hasSlowNics() {
    return pairBits == NetworkOptions.UNLIMITED
        && nicBits != NetworkOptions.UNLIMITED
        && nicBits <= MAX_SLOW_NIC_BITS;
  }

  NetworkOptions network() {
    return new NetworkOptions(
        new Rates(nicBits, pairBits, Long.MAX_VALUE),
        new Delays(LOCAL_NANOS, roundTripNanos / 2, JITTER_NANOS, false),
        Chances.FAIR,
        new Cpu(0, 0));
  }
}
