package io.picsou.lab.bench.net;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The hosts and limits of a {@link ShapedNetwork}. Rates count Ethernet frames without preamble and
 * checksum, so the TCP payload is at most 95.6% of them (1448 of 1514 bytes).
 *
 * @param regions the host names of each region, of which there are one or two
 * @param nicMbit the bandwidth of each host in each direction, or 0 for no limit
 * @param pairMbit the bandwidth from one host to one host of the other region, or 0 for no limit
 * @param lineMbit the bandwidth in each direction that all traffic between the regions shares, or 0
 *     for no limit
 * @param rttMillis the added round-trip time between the regions, at most {@value #MAX_RTT_MILLIS}
 */
public record NetworkShape(
    List<List<String>> regions,
    int nicMbit,
    double pairMbit,
    double lineMbit,
    int rttMillis,
    TcpConditions tcp) {
  /** More than a round trip to a geostationary satellite. */
  public static final int MAX_RTT_MILLIS = 1_000;

  /** The addresses of a region end in 1 to 254. */
  public static final int MAX_HOSTS_PER_REGION = 254;

  static final double MIN_MBIT = 0.1;
  static final int MAX_MBIT = 100_000;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.]{1,32}");

  /**
   * Validates the shape.
   *
   * @throws IllegalArgumentException with the name of the value that is out of range
   */
  public NetworkShape {
    regions = regions.stream().map(List::copyOf).toList();
    checkRegions(regions);
    check("nic-mbit", nicMbit, 0, MAX_MBIT);
    checkRate("pair-mbit", pairMbit);
    checkRate("line-mbit", lineMbit);
    check("rtt-ms", rttMillis, 0, MAX_RTT_MILLIS);
    if (regions.size() == 1
        && (pairMbit > 0 || lineMbit > 0 || rttMillis > 0 || tcp.lossPercent() > 0)) {
      throw new IllegalArgumentException(
          "pair-mbit, line-mbit, rtt-ms and loss-percent need two regions: they apply between them");
    }
  }

  /** Creates a shape without packet loss. */
  public NetworkShape(
      List<List<String>> regions, int nicMbit, double pairMbit, double lineMbit, int rttMillis) {
    this(regions, nicMbit, pairMbit, lineMbit, rttMillis, TcpConditions.DEFAULT);
  }

  private static void checkRegions(List<List<String>> regions) {
    if (regions.isEmpty() || regions.size() > 2) {
      throw new IllegalArgumentException("a network has one or two regions, not " + regions.size());
    }
    Set<String> names = new HashSet<>();
    for (List<String> hosts : regions) {
      check("hosts of a region", hosts.size(), 1, MAX_HOSTS_PER_REGION);
      for (String host : hosts) {
        if (!NAME.matcher(host).matches() || !names.add(host)) {
          throw new IllegalArgumentException(
              "'%s' names two hosts, or is no name of a host".formatted(host));
        }
      }
    }
  }

  private static void check(String what, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s: %s is not between %s and %s".formatted(what, value, min, max));
    }
  }

  private static void checkRate(String what, double mbit) {
    if (mbit != 0 && !(mbit >= MIN_MBIT && mbit <= MAX_MBIT)) {
      throw new IllegalArgumentException(
          "%s: %s is not between %s and %s".formatted(what, text(mbit), MIN_MBIT, MAX_MBIT));
    }
  }

  /** Formats a rate as it is given on the command line, such as 4 or 0.5. */
  public static String text(double mbit) {
    return mbit == Math.rint(mbit) ? Long.toString((long) mbit) : Double.toString(mbit);
  }

  /** Returns the lower of the pair limit and the NIC limit, or 0 if there is neither. */
  double effectivePairMbit() {
    return nicMbit == 0 || (pairMbit > 0 && pairMbit < nicMbit) ? pairMbit : nicMbit;
  }
}
