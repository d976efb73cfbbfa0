package io.picsou.sim.experiment;

/**
 * The results of an experiment.
 *
 * @param entriesPerSecond the rate at which entries reach all correct receivers
 * @param quacksPerSecond the rate at which the highest QUACK advances
 * @param deliveredBytes the encoded entries that reached all correct receivers during the
 *     measurement
 * @param latencySeconds the mean time from an entry's commit until it has reached them, or 0 for a
 *     log without a fixed rate
 * @param traffic the traffic during the measurement
 * @param events the number of simulated events
 */
public record ExperimentResult(
    double entriesPerSecond,
    double quacksPerSecond,
    long deliveredBytes,
    double latencySeconds,
    Traffic traffic,
    long events) {
  /**
   * The traffic of an experiment. Bytes and copies are per entry that reached all correct
   * receivers.
   *
   * @param crossBytes bytes from senders to receivers
   * @param localBytes bytes between receivers
   * @param ackBytes bytes from receivers to senders
   * @param copies copies sent between the clusters
   * @param resent the total number of resent entries
   * @param dropped the total number of messages with entries that were dropped at a full queue
   */
  public record Traffic(
      double crossBytes,
      double localBytes,
      double ackBytes,
      double copies,
      long resent,
      long dropped) {}
}
