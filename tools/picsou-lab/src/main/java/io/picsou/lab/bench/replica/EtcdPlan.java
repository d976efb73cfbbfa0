package io.picsou.lab.bench.replica;

import java.util.List;

/**
 * Describes how a receiver uses etcd.
 *
 * @param endpoints the client URLs of the receiving cluster, starting with the receiver's own
 *     member
 * @param log the name of the log, under which an applier stores its checkpoint
 */
public record EtcdPlan(List<String> endpoints, Duty duty, String log) {
  /** What a receiver does with entries. */
  public enum Duty {
    /** Applies all of them, as an etcd sink connector does. */
    APPLY,
    /**
     * Leaves applying to another receiver, and counts entries once the cluster has committed them.
     */
    FOLLOW,
    /**
     * Applies only the entries that it gets, for a system in which no receiver gets all of them.
     */
    APPLY_SHARE,
    /** Compares them with the values in its own etcd member, and repairs differences. */
    RECONCILE
  }
}
