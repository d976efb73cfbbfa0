package io.picsou.lab.bench.replica;

/** How a replica behaves (docs/protocol.md, section 2). */
public enum FaultMode {
  CORRECT,
  /**
   * Reads from the network and does nothing else, like a crashed replica in the paper's prototype.
   */
  CRASHED,
  /** A receiver that acknowledges all entries, including those that it never got. */
  ACK_INF,
  /** A receiver that acknowledges nothing. */
  ACK_ZERO,
  /** A receiver whose acknowledgments trail by the length of the φ-list. */
  ACK_DELAY;

  /** Returns true if the replica sends false acknowledgments. */
  public boolean isByzantine() {
    return this == ACK_INF || this == ACK_ZERO || this == ACK_DELAY;
  }
}
