package io.picsou.sim.scenario;

import java.util.List;

/**
 * What the sending cluster commits, and when.
 *
 * @param bursts in order of time
 * @param minBytes the shortest payload
 * @param maxBytes the longest payload
 * @param snapshotInterval the number of entries between snapshot starts, or 0 for no snapshots
 */
public record Workload(List<Burst> bursts, int minBytes, int maxBytes, int snapshotInterval) {
  /** Entries committed at one moment. */
  public record Burst(long atNanos, int entries) {}

  public Workload {
    bursts = List.copyOf(bursts);
  }

  /** Without snapshots. */
  public Workload(List<Burst> bursts, int minBytes, int maxBytes) {
    this(bursts, minBytes, maxBytes, 0);
  }

  /** The same with other bursts. */
  public Workload with(List<Burst> other) {
    return new Workload(other, minBytes, maxBytes, snapshotInterval);
  }

  /** The number of entries. */
  public int entries() {
    return bursts.stream().mapToInt(Burst::entries).sum();
  }
}
