package io.picsou.lab.bench.compare;

import io.picsou.common.local.LocalPorts;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.strategy.Strategy;
import io.picsou.lab.bench.replica.ReplicaKind;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.transport.handshake.LinkTls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Picsou or a baseline strategy, on the real transport and with the connectors' default settings.
 */
record LinkContender(Strategy strategy) implements Contender {
  @Override
  public String name() {
    return strategy.name();
  }

  @Override
  public Guarantee guarantee() {
    return strategy == Strategy.OST ? Guarantee.SHARE : Guarantee.EVERYTHING;
  }

  @Override
  public BenchDeployment deploy(CompareOptions options, Sites sites, RsmPair rsms, Path directory) {
    List<RolePlan> roles = new ArrayList<>();
    for (int link = 0; link < options.clusters().links(); link++) {
      Map<String, String> settings = settings(link, options, sites);
      LinkRoles of = new LinkRoles(link, options, rsms, guarantee() == Guarantee.SHARE);
      roles.addAll(of.receivers(ReplicaKind.RECEIVER, i -> withReplica(settings, i)));
      roles.addAll(of.senders(ReplicaKind.SENDER, i -> withReplica(settings, i)));
    }
    return new BenchDeployment(roles, BenchDeployment.Servers.NONE);
  }

  /** Returns true for link settings. The replicas reject unknown ones when they parse them. */
  static boolean takes(String setting) {
    return setting.startsWith("picsou.");
  }

  private Map<String, String> settings(int link, CompareOptions options, Sites sites) {
    ClusterOptions clusters = options.clusters();
    int from = ClusterOptions.sending(link);
    int to = ClusterOptions.receiving(link);
    String sender = ClusterOptions.NAMES.get(from);
    String receiver = ClusterOptions.NAMES.get(to);
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("picsou.link.id", sender + "-to-" + receiver);
    settings.put("picsou.strategy", strategy.name());
    settings.put("picsou.acks", options.workload().durable() ? "durable" : "memory");
    settings.put("picsou.sending.cluster", sender);
    settings.put("picsou.receiving.cluster", receiver);
    settings.put(
        "picsou.sending.replicas",
        IntStream.range(0, clusters.size(from))
            .mapToObj(i -> i + "*" + clusters.stake(i))
            .collect(Collectors.joining(",")));
    settings.put("picsou.receiving.replicas", addresses(clusters, to, sites));
    put(settings, "picsou.sending.", clusters.thresholds(from));
    put(settings, "picsou.receiving.", clusters.thresholds(to));
    options.settings().entrySet().stream()
        .filter(setting -> takes(setting.getKey()))
        .forEach(setting -> settings.put(setting.getKey(), setting.getValue()));
    // The hosts are namespaces of one machine, and Kafka, the rival, has no TLS either.
    if (!LinkTls.isOn(settings::get)) {
      settings.putIfAbsent("picsou.security.protocol", "PLAINTEXT");
    }
    settings.putIfAbsent("picsou.compression", "zstd");
    return settings;
  }

  private static String addresses(ClusterOptions clusters, int cluster, Sites sites) {
    List<Integer> ports = LocalPorts.next(clusters.size(cluster));
    String name = ClusterOptions.NAMES.get(cluster);
    return IntStream.range(0, ports.size())
        .mapToObj(i ->
            i
                + "@"
                + sites.replica(name, i).address()
                + ":"
                + ports.get(i)
                + "*"
                + clusters.stake(i))
        .collect(Collectors.joining(","));
  }

  private static void put(Map<String, String> settings, String prefix, Thresholds thresholds) {
    settings.put(prefix + "u", String.valueOf(thresholds.u()));
    settings.put(prefix + "r", String.valueOf(thresholds.r()));
  }

  private static Map<String, String> withReplica(Map<String, String> settings, int replica) {
    Map<String, String> own = new LinkedHashMap<>(settings);
    own.put("picsou.replica.id", String.valueOf(replica));
    return own;
  }
}
