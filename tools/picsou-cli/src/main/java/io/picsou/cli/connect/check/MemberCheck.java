package io.picsou.cli.connect.check;

import io.picsou.cli.connect.pair.Side;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.failover.Probes;
import io.picsou.rsm.etcd.mirror.MirrorEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
  public static void run(Side side, String registered) throws InterruptedException {
    List<String> old = Side.items(registered);
    List<String> endpoints = Side.items(side.settings().get(EtcdConfig.ENDPOINTS));
    if (old.containsAll(endpoints) || side.hasOwnEndpointsForCommand()) {
      return;
    }
    EtcdConfig config = side.etcd().config();
    Map<Long, String> clusters = new LinkedHashMap<>();
    for (int i = 0; i < config.endpoints().size(); i++) {
      // A config provider may supply the list, in which case all of its members count as new.
      boolean isListed = endpoints.size() == config.endpoints().size();
      String endpoint = isListed ? endpoints.get(i) : config.endpoints().get(i);
      boolean isNew = !old.contains(endpoint);
      try {
        clusters.putIfAbsent(clusterId(config.member(i), isNew), endpoint);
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

  /**
   * Returns a side's connection settings, with leading members that do not answer moved to the end.
   * A command opens many clients, and each would wait for a silent first member.
   */
  public static EtcdConfig answeringFirst(Side side) {
    MirrorEnd end = side.etcd();
    EtcdConfig config = end.config();
    List<String> endpoints = new ArrayList<>(Side.items(end.settings().get(EtcdConfig.ENDPOINTS)));
    int minority = (config.endpoints().size() - 1) / 2;
    for (int i = 0; i < minority && isDown(config.member(i)); i++) {
      Collections.rotate(endpoints, -1);
    }
    Map<String, String> settings = new HashMap<>(end.settings());
    settings.put(EtcdConfig.ENDPOINTS, String.join(",", endpoints));
    return new MirrorEnd(settings, end.names()).config();
  }

  private static boolean isDown(EtcdConfig member) {
    try {
      clusterId(member, /* isNew= */ false);
      return false;
    } catch (RsmException e) {
      return e.retriable();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static long clusterId(EtcdConfig member, boolean isNew) throws InterruptedException {

    try (KvClient etcd = new KvClient(member, isNew ? NEW_MEMBER_TIMEOUT : OLD_MEMBER_TIMEOUT)) {
      return Probes.clusterId(etcd);
    }
  }
}
