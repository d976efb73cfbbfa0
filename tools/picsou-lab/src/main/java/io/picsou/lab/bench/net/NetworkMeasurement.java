package io.picsou.lab.bench.net;

import java.util.List;

/**
 * The measured properties of a shaped network. Rates are in Mbit/s of TCP payload. A component is
 * null if the network has nothing of that kind to measure.
 *
 * @param nicMbit the rates when all hosts send and receive within their regions at once; null
 *     without a NIC limit
 * @param pairMbit the rates when disjoint pairs of hosts send between the regions at once
 * @param sharedNicMbit the rates when one host sends to several hosts of the other region at once
 * @param localRttMillis the median round-trip time within a region
 * @param acrossRttMillis the median round-trip time between the regions
 * @param retransmittedPercent the share of its segments that one host sent again while the pairs
 *     were measured, because the line or a full queue had dropped them
 * @param delay the mechanism of the delay
 */
public record NetworkMeasurement(
    Spread nicMbit,
    Spread pairMbit,
    Shared sharedNicMbit,
    Double localRttMillis,
    Double acrossRttMillis,
    Double retransmittedPercent,
    Delay delay) {

  /** The range and the median of rates that should all be equal. */
  public record Spread(int count, double min, double median, double max) {
    /** Returns null if there are no rates. */
    static Spread of(List<Double> rates) {
      if (rates.isEmpty()) {
        return null;
      }
      List<Double> sorted = rates.stream().sorted().toList();
      int count = sorted.size();
      return new Spread(count, sorted.get(0), sorted.get(count / 2), sorted.get(count - 1));
    }
  }

  /**
   * The rates of streams that share one sender.
   *
   * @param total their sum
   * @param each their range and median
   */
  public record Shared(double total, Spread each) {}
}
