package io.picsou.bench.connect;

import io.picsou.bench.net.NetworkShape;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The hosts of a Connect benchmark, and the links between its two sides. Every worker and every
 * broker has its own host.
 *
 * @param workers the number of workers on each side, which is also the number of Picsou replicas
 * @param pairMbit the bandwidth from one host to one host of the other side, or 0 for no limit
 * @param rttMillis the round-trip time between the sides
 */
public record Topology(int workers, int pairMbit, int rttMillis) {
  /** The receivers of a link listen on consecutive ports, of which there are at most this many. */
  public static final int MAX_WORKERS = 99;

  static final String SENDING = "A";
  static final String RECEIVING = "B";

  /** Kafka's default for {@code max.partition.fetch.bytes}. */
  private static final long MIN_FETCH_BYTES = 1 << 20;

  /** The link is idle for one round trip between two fetches, so it is busy 97% of the time. */
  private static final int ROUND_TRIPS_PER_FETCH = 32;

  private static final long BYTES_PER_SECOND_PER_MBIT = 125_000;

  /** Returns true if the links are limited or delayed. */
  public boolean isShaped() {
    return pairMbit > 0 || rttMillis > 0;
  }

  /** Returns true if one broker serves both sides. Otherwise each side has its own cluster. */
  public boolean sharesBroker() {
    return workers == 1 && !isShaped();
  }

  /** Returns the bandwidth of one link, or 0 if it has no limit. */
  public long pairBytesPerSecond() {
    return pairMbit * BYTES_PER_SECOND_PER_MBIT;
  }

  /**
   * Returns a fetch size with which a consumer fills one link. A larger one would gain nothing, and
   * on a slow link it would hold records back for many seconds.
   *
   * @param limit the size to use without a bandwidth limit, which is never exceeded
   */
  long fetchBytes(long limit) {
    if (pairMbit == 0) {
      return limit;
    }
    long bytesPerRoundTrip = pairBytesPerSecond() * rttMillis / 1000;
    return Math.min(limit, Math.max(MIN_FETCH_BYTES, ROUND_TRIPS_PER_FETCH * bytesPerRoundTrip));
  }

  /**
   * Returns the shaped network for these hosts, with one region for each side.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public NetworkShape shape() {
    return new NetworkShape(List.of(hosts(SENDING), hosts(RECEIVING)), 0, pairMbit, rttMillis);
  }

  private List<String> hosts(String side) {
    List<String> hosts = new ArrayList<>(workerHosts(side));
    hosts.add(brokerHost(side));
    return hosts;
  }

  List<String> workerHosts(String side) {
    return IntStream.range(0, workers).mapToObj(i -> side + i).toList();
  }

  static String brokerHost(String side) {
    return "kafka" + side;
  }
}
