package io.picsou.lab.bench.replica;

/**
 * A running sender or receiver. Its methods are called by one thread.
 *
 * <p>A run ends in two steps, so that all senders stop at the same entry. First {@link #pause}
 * stops them, and then {@link #finish} lets them continue to an agreed last entry.
 */
public interface BenchReplica extends AutoCloseable {
  /**
   * Starts sending or receiving.
   *
   * @param originNanos the start of the run, as {@link System#nanoTime}
   */
  void start(long originNanos);

  /** Returns false while a sender has not reached all receivers. */
  default boolean isConnected() {
    return true;
  }

  /**
   * Returns the current progress.
   *
   * @throws IllegalStateException if the replica has failed
   */
  ReplicaSample sample();

  /** Makes a sender stop reading its log until {@link #finish} is called. */
  default void pause() {}

  /** Makes a sender continue up to the given sequence. */
  default void finish(long last) {}

  /** Returns what a receiver has delivered. It is called after the last entry has arrived. */
  default ReplicaReport report() {
    return ReplicaReport.NONE;
  }

  @Override
  void close();
}
