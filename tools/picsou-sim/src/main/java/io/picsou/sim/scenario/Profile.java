package io.picsou.sim.scenario;

/**
 * The kinds of faults in a history. The profile also determines which bounds the checkers can
 * enforce exactly.
 */
public enum Profile {
  /** Nothing fails; messages take varying times and overtake each other. Costs are exact. */
  CALM,
  /**
   * Receivers with a stake of up to r send false acknowledgments, and nothing else fails. Nothing
   * may be resent.
   */
  ACK_LIARS,
  /**
   * Up to a stake of u on each side is dead or Byzantine from the start, and the network is fair.
   * Resends are bounded.
   */
  DEAD,
  /**
   * The network loses and duplicates messages, and has partitions. Every replica is correct and
   * stays up.
   */
  NETWORK,
  /** Any replicas crash and restart, and the network is fair. */
  RESTARTS,
  /**
   * The clusters are reconfigured while entries flow, and replicas restart. Some may be dead or
   * Byzantine, and the network may lose messages.
   */
  EPOCHS,
  /**
   * The log contains snapshots, senders lack entries before them, and receivers start late.
   * Replicas may restart, or be dead or Byzantine.
   */
  GAPS,
  /** All faults except gaps at once, often with reconfigurations. */
  STORM,
  /**
   * The link has its default settings, and its lines are slow, shared, or change their capacity.
   * Single paths and senders may be slower still. Nothing is lost, so copies are bounded.
   */
  SLOW_LINES,
  /**
   * The link has its default settings, and the NICs are its limit. Each connection has its own
   * queue. One replica may restart, be Byzantine, or have a slower NIC. Otherwise, copies are
   * bounded.
   */
  SLOW_NICS
}
