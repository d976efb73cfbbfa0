package io.picsou.standby.pair.check;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Probes;
import io.picsou.standby.pair.model.Background;
import io.picsou.standby.pair.model.PairSide;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Checks the etcd members of a side. Changes nothing. */
public final class MemberCheck {
  private static final Duration NEW_MEMBER_TIMEOUT = Duration.ofSeconds(10);

  /** A member that the link has already may be down. */
  private static final Duration OLD_MEMBER_TIMEOUT = Duration.ofSeconds(3);

  private MemberCheck() {}

  /**
   * Fails unless each new endpoint of a side answers, and belongs to the same cluster as the
   * others. Endpoints that only the workers can reach are not checked.
   *
   * @param registered the endpoints that the side's etcd connector has
   */
  public static void run(PairSide side, String registered) throws InterruptedException {
    List<String> old = PairSide.items(registered);
    List<String> endpoints = PairSide.items(side.settings().get(EtcdConfig.ENDPOINTS));
    if (old.containsAll(endpoints) || side.hasOwnEndpointsForCommand()) {
      return;
    }
    EtcdConfig config = side.etcd().config();
    // A config provider may supply the list, in which case all of its members count as new.
    List<String> names =
        endpoints.size() == config.endpoints().size() ? endpoints : config.endpoints();
    List<Background<Long>> ids =
        IntStream.range(0, names.size())
            .mapToObj(i ->
                new Background<>(() -> clusterId(config.member(i), !old.contains(names.get(i)))))
            .toList();
    Map<Long, String> clusters = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      String endpoint = names.get(i);
      boolean isNew = !old.contains(endpoint);
      try {
        clusters.putIfAbsent(
            ids.get(i)
                .await(NEW_MEMBER_TIMEOUT.multipliedBy(2))
                .orElseThrow(() -> RsmException.fatal("no response")),
            endpoint);
      } catch (RsmException e) {
        if (isNew) {
          throw RsmException.fatal(
              ("The new member %s of %s does not serve requests: %s. Nothing was changed. Start it,"
                      + " and promote it if it is a learner. If only the workers can reach it, set"
                      + " %2$s.command.%s.")
                  .formatted(endpoint, side.name(), e.getMessage(), EtcdConfig.ENDPOINTS));
        }
      }
    }
    if (clusters.size() > 1) {
      throw RsmException.fatal(
          "%s belong to different etcd clusters. Nothing was changed. Correct %s.%s."
              .formatted(
                  String.join(" and ", clusters.values()), side.name(), EtcdConfig.ENDPOINTS));
    }
  }

  private static long clusterId(EtcdConfig member, boolean isNew) throws InterruptedException {

    try (KvClient etcd = new KvClient(member, isNew ? NEW_MEMBER_TIMEOUT : OLD_MEMBER_TIMEOUT)) {
      return Probes.clusterId(etcd);
    }
  }
}
