package io.picsou.testkit;

import java.io.IOException;

/** The main class of a process that ends as soon as every broker of a cluster answers. */
final class BrokerReadinessMain {
  private static final long PAUSE_MILLIS = 200;

  private BrokerReadinessMain() {}

  /**
   * Waits for the brokers.
   *
   * @param args the bootstrap servers, and the number of brokers
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    try (BrokerReadiness cluster = new BrokerReadiness.Here(args[0], Integer.parseInt(args[1]))) {
      while (!cluster.reached()) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }
}
