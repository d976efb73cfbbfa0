package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.net.Network;
import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.testkit.Host;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assigns replicas and brokers to the hosts of a network. Each has its own host, and an etcd member
 * shares the host of its replica. Cluster A is one region. Cluster B and the brokers are the other.
 */
record Sites(Network network) {
  static final Sites LOOPBACK = new Sites(Network.LOOPBACK);

  private static final String BROKER = "kafka";

  /**
   * Returns the shaped network that a comparison needs.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  static NetworkShape shape(CompareOptions options) {
    ClusterOptions clusters = options.clusters();
    int brokers = options.systems().contains(KafkaContender.NAME) ? LocalBrokers.COUNT : 0;
    List<String> regionA = names(ClusterOptions.NAMES.get(0), clusters.senders()).toList();
    List<String> regionB =
        Stream.concat(
                names(ClusterOptions.NAMES.get(1), clusters.receivers()), names(BROKER, brokers))
            .toList();
    return options.hosting().limits().shape(regionA, regionB);
  }

  private static Stream<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i);
  }

  Host replica(String cluster, int id) {
    return network.host(cluster + id);
  }

  /** Returns the host of a Kafka broker. Brokers are numbered from 0. */
  Host broker(int number) {
    return network.host(BROKER + number);
  }
}
