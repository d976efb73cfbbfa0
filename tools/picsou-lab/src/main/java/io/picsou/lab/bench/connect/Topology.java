package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.lab.bench.net.TcpConditions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The hosts of a Connect benchmark, and the links between its two sides. Every worker and every
 * broker has its own host.
 *
 * @param workers the number of workers on the receiving side. From topic to topic, it is also the
 *     number of Picsou replicas
 * @param sendingWorkers the number of workers on the sending side
 * @param pairMbit the bandwidth from one host to one host of the other side, or 0 for no limit
 * @param lineMbit the bandwidth that all traffic between the sides shares, or 0 for no limit
 * @param rttMillis the round-trip time between the sides
 * @param sourceBrokers the number of brokers on the sending side. The receiving side has one
 */
public record Topology(
    int workers,
    int sendingWorkers,
    double pairMbit,
    double lineMbit,
    int rttMillis,
    TcpConditions tcp,
    int sourceBrokers) {
  /** The receivers of a link listen on consecutive ports, of which there are at most this many. */
  public static final int MAX_WORKERS = 99;

  static final String SENDING = "A";
  static final String RECEIVING = "B";

  /** Kafka's default for {@code max.partition.fetch.bytes}. */
  private static final long MIN_FETCH_BYTES = 1 << 20;

  /** The link is idle for one round trip between two fetches, so it is busy 97% of the time. */
  private static final int ROUND_TRIPS_PER_FETCH = 32;

  private static final long BYTES_PER_SECOND_PER_MBIT = 125_000;

  /** A fetch must end well before its timeout, even if packet loss slows it down. */
  private static final int MAX_FETCH_SECONDS = 20;

  /** Creates two sides with equally many workers, and without packet loss. */
  Topology(int workers, double pairMbit, double lineMbit, int rttMillis, int sourceBrokers) {
    this(workers, workers, pairMbit, lineMbit, rttMillis, TcpConditions.DEFAULT, sourceBrokers);
  }

  /** Returns true if the hosts need a shaped network. */
  public boolean isShaped() {
    return isLimited() || rttMillis > 0 || !tcp.equals(TcpConditions.DEFAULT);
  }

  /** Returns true if the bandwidth between the sides is limited. */
  public boolean isLimited() {
    return pairMbit > 0 || lineMbit > 0 || isLimitedByLoss();
  }

  boolean isLimitedByLoss() {
    return tcp.connectionMbit(rttMillis) > 0;
  }

  /** Returns true if one broker serves both sides. Otherwise each side has its own cluster. */
  public boolean sharesBroker() {
    return sendingWorkers == 1 && !isShaped();
  }

  /** Returns the bandwidth of this many links together, if the topology {@link #isLimited}. */
  public long bytesPerSecond(int links) {
    double mbit =
        DoubleStream.of(links * pairMbit, lineMbit, links * tcp.connectionMbit(rttMillis))
            .filter(limit -> limit > 0)
            .min()
            .orElseThrow();
    return (long) (mbit * BYTES_PER_SECOND_PER_MBIT);
  }

  /**
   * Returns a fetch size with which a consumer fills one link. A larger one would gain nothing, and
   * on a slow link it would hold records back for many seconds.
   *
   * @param limit the size to use without a bandwidth limit, which is never exceeded
   */
  long fetchBytes(long limit) {
    if (!isLimited()) {
      return limit;
    }
    // A loss at the end of a response takes longest to repair, so responses are then few.
    int millis = isLimitedByLoss() ? MAX_FETCH_SECONDS * 1000 : ROUND_TRIPS_PER_FETCH * rttMillis;
    return Math.min(limit, Math.max(MIN_FETCH_BYTES, bytesPerSecond(1) * millis / 1000));
  }

  /**
   * Returns the shaped network for these hosts, with one region for each side.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public NetworkShape shape() {
    return new NetworkShape(
        List.of(hosts(SENDING), hosts(RECEIVING)), 0, pairMbit, lineMbit, rttMillis, tcp);
  }

  private List<String> hosts(String side) {
    List<String> hosts = new ArrayList<>(workerHosts(side));
    hosts.addAll(brokerHosts(side));
    return hosts;
  }

  List<String> workerHosts(String side) {
    return IntStream.range(0, side.equals(SENDING) ? sendingWorkers : workers)
        .mapToObj(i -> side + i)
        .toList();
  }

  List<String> brokerHosts(String side) {
    int brokers = side.equals(SENDING) ? sourceBrokers : 1;
    return IntStream.range(0, brokers).mapToObj(i -> "kafka" + side + i).toList();
  }
}
