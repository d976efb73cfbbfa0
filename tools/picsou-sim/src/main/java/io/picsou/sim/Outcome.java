package io.picsou.sim;

import io.picsou.sim.scenario.Scenario;

/**
 * The result of one history.
 *
 * @param violation the first violated invariant, or null
 * @param trace a hash of all events, which is equal for equal scenarios
 */
public record Outcome(Scenario scenario, Failure violation, String trace, Totals totals) {
  /**
   * A violated invariant.
   *
   * @param checker the name of the checker that detected it
   * @param atNanos the virtual time of the violation
   */
  public record Failure(String checker, String message, long atNanos) {}

  /**
   * The counters of a history.
   *
   * @param events events of the simulation
   * @param virtualNanos virtual time that passed
   * @param entries entries that were committed
   * @param copies copies of entries between the clusters
   * @param resends the part of them that were resends
   * @param localCopies copies of entries between receivers
   * @param ackBytes bytes of acknowledgments from receivers to senders
   * @param messages messages of any kind
   * @param mostBytes the peak size of the entries that one replica held
   */
  public record Totals(
      long events,
      long virtualNanos,
      long entries,
      long copies,
      long resends,
      long localCopies,
      long ackBytes,
      long messages,
      long mostBytes) {
    /** Returns the sums of two totals, and the larger of their peaks. */
    Totals plus(Totals other) {
      return new Totals(
          events + other.events,
          virtualNanos + other.virtualNanos,
          entries + other.entries,
          copies + other.copies,
          resends + other.resends,
          localCopies + other.localCopies,
          ackBytes + other.ackBytes,
          messages + other.messages,
          Math.max(mostBytes, other.mostBytes));
    }
  }

  /** Whether every invariant held. */
  public boolean clean() {
    return violation == null;
  }
}
