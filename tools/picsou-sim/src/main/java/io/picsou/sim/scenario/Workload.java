package io.picsou.sim.scenario;

import io.picsou.sim.node.PayloadSizes;
import java.util.List;

/**
 * What the sending cluster commits, and when.
 *
 * @param bursts in order of time
 * @param snapshotInterval the number of entries between snapshot starts, or 0 for no snapshots
 */
public record Workload(List<Burst> bursts, PayloadSizes sizes, int snapshotInterval) {
  /** Entries committed at one moment. */
  public record Burst(long atNanos, int entries) {}

  public Workload {
    bursts = List.copyOf(bursts);
  }

  /** Without snapshots. */
  public Workload(List<Burst> bursts, int minBytes, int maxBytes) {
    this(bursts, new PayloadSizes(minBytes, maxBytes, false), 0);
  }

  /** The same with other bursts. */
  public Workload with(List<Burst> other) {
    return new Workload(other, sizes, snapshotInterval);
  }

  /** The same with skewed sizes of the same mean. */
  Workload withSkew() {
    return new Workload(
        bursts, PayloadSizes.skewedAround((sizes.min() + sizes.max()) / 2), snapshotInterval);
  }

  /** The size of the shortest payload. */
  public int minBytes() {
    return sizes.min();
  }

  /** The size of the longest payload. */
  public int maxBytes() {
    return sizes.max();
  }

  /** The number of entries. */
  public int entries() {
    return bursts.stream().mapToInt(Burst::entries).sum();
  }
}
