package io.picsou.sim.experiment;

/**
 * Computes an upper bound for Kafka's throughput by counting copies, without simulating its
 * protocol (docs/design/simulator.md). Entries go from the producers to three brokers, from each
 * broker to the other two, and to every consumer. Brokers have no other costs.
 */
public final class KafkaBound {
  private static final int BROKERS = 3;
  private static final int REPLICATION = 3;

  private KafkaBound() {}

  /**
   * Returns the maximum number of entries per second. The experiment's strategy is ignored, and the
   * brokers are in the receivers' region.
   */
  public static double entriesPerSecond(Experiment experiment) {
    Testbed testbed = experiment.testbed();
    int receivers = experiment.link().receiving().size();
    int senders = experiment.link().sending().size();
    double nic = testbed.nicBits() / 8.0;
    double outOfBroker = (REPLICATION - 1.0 + receivers) / BROKERS;
    double bytesPerSecond = Math.min(nic, nic / outOfBroker);
    if (testbed.pairBits() > 0) {
      bytesPerSecond = Math.min(bytesPerSecond, testbed.pairBits() / 8.0 * senders * BROKERS);
    }
    double rate = bytesPerSecond / experiment.load().bytes();
    double committed = experiment.load().entriesPerSecond();
    return committed > 0 ? Math.min(committed, rate) : rate;
  }
}
