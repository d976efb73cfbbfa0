package io.picsou.lab.bench.grid;

/** The workloads of the paper's evaluation (docs/benchmarks.md). */
public enum Application {
  /** A log that costs nothing to read, and receivers that discard the entries. */
  FILE,
  /** All puts of one etcd cluster, written durably to another. */
  DISASTER_RECOVERY,
  /** Two etcd clusters that exchange their updates of shared keys, and compare. */
  RECONCILIATION
}
