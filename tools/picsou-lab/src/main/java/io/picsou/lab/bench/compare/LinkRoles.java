package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.replica.ReplicaKind;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.lab.bench.replica.SinkPlan;
import io.picsou.lab.bench.replica.SourcePlan;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Creates the roles of one link: a sender at each replica of one cluster, and a receiver at each
 * replica of the other. Systems differ only in the kinds and settings of their roles.
 *
 * @param rsms the source and the target of the link
 * @param gaps whether a receiver may get only some of the entries
 */
record LinkRoles(int link, CompareOptions options, RsmPair rsms, boolean gaps) {
  /** Returns the receivers, with the settings that the function returns for each replica ID. */
  List<RolePlan> receivers(ReplicaKind kind, IntFunction<Map<String, String>> settings) {
    int cluster = ClusterOptions.receiving(link);
    return replicas(cluster)
        .mapToObj(i -> role(kind, cluster, i, settings.apply(i), null, rsms.sink(link, i, gaps)))
        .toList();
  }

  /** Returns the senders, with the settings that the function returns for each replica ID. */
  List<RolePlan> senders(ReplicaKind kind, IntFunction<Map<String, String>> settings) {
    int cluster = ClusterOptions.sending(link);
    return replicas(cluster)
        .mapToObj(i -> role(kind, cluster, i, settings.apply(i), rsms.source(link, i), null))
        .toList();
  }

  private IntStream replicas(int cluster) {
    return IntStream.range(0, options.clusters().size(cluster));
  }

  private RolePlan role(
      ReplicaKind kind,
      int cluster,
      int replica,
      Map<String, String> settings,
      SourcePlan from,
      SinkPlan to) {
    return new RolePlan(
        kind,
        link,
        ClusterOptions.NAMES.get(cluster),
        replica,
        options.clusters().faultMode(replica, kind.receiving()),
        settings,
        from,
        to);
  }
}
