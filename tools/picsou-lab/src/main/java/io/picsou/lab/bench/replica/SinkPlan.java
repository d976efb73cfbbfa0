package io.picsou.lab.bench.replica;

/**
 * Describes the target of a receiver. Without a file or etcd, entries are only counted and hashed.
 *
 * @param file the log file to which entries are appended before they are acknowledged, or null
 * @param etcd the cluster to which entries are written before they are acknowledged, or null
 * @param gaps whether the receiver may get only some of the entries
 * @param timeline whether to record delivery times, for latency
 */
public record SinkPlan(String file, EtcdPlan etcd, boolean gaps, boolean timeline) {
  /** Creates a plan without etcd. */
  public SinkPlan(String file, boolean gaps, boolean timeline) {
    this(file, null, gaps, timeline);
  }
}
