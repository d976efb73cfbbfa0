package io.picsou.lab.bench.replica;

import java.util.Map;

/**
 * Describes one replica's end of one link.
 *
 * @param link the index of the link: 0, or 1 for the reverse link in duplex
 * @param cluster the name of the replica's cluster
 * @param replica its ID in that cluster
 * @param settings the settings of the link, as a connector would get them
 * @param source the log that a sender reads, or null for a receiver
 * @param sink the target of a receiver, or null for a sender
 */
public record RolePlan(
    ReplicaKind kind,
    int link,
    String cluster,
    int replica,
    FaultMode faultMode,
    Map<String, String> settings,
    SourcePlan source,
    SinkPlan sink) {

  /** Returns the replica's name for messages, such as B2. */
  public String name() {
    return cluster + replica;
  }

  /** Returns true for a receiver without faults. Only these are measured and verified. */
  public boolean correctReceiver() {
    return kind.receiving() && faultMode == FaultMode.CORRECT;
  }
}
