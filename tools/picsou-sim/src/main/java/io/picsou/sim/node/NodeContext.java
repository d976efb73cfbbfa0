package io.picsou.sim.node;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Peer;
import io.picsou.sim.net.EventQueue;

/**
 * The state that the nodes of one history share.
 *
 * @param events the virtual clock
 * @param log the log that the sending cluster commits
 * @param wire sends a replica's messages
 * @param observer observes all nodes
 * @param nodeOptions the timing of disks, log readers and clocks
 */
public record NodeContext(
    EventQueue events, CommittedLog log, Wire wire, Observer observer, Options nodeOptions) {
  /** Sends a replica's messages. */
  @FunctionalInterface
  public interface Wire {
    /** Sends a message to the peer that the envelope names. */
    void send(Peer from, Envelope out);
  }

  /**
   * The behavior of the process around the protocol.
   *
   * @param readLagNanos the maximum delay until a sender sees a commit
   * @param syncNanos the maximum time to make delivered entries durable
   * @param offsetNanos the interval between a sender's offset commits
   * @param unsynced how many entries may be delivered but not durable
   * @param runLength how many entries a sender offers at a time
   * @param driftPpm the maximum clock drift, in parts per million
   */
  public record Options(
      long readLagNanos,
      long syncNanos,
      long offsetNanos,
      int unsynced,
      int runLength,
      int driftPpm) {}

  long nowNanos() {
    return events.nowNanos();
  }
}
