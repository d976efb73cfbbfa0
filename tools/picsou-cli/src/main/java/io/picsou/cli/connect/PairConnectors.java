package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.Role;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.connect.pair.Workers;
import io.picsou.rsm.etcd.EtcdConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The connectors that have the names of one direction's connectors at one side. They belong to
 * another pair if that pair's file uses the same side names and the same workers. Immutable.
 *
 * @param found the connectors by role, with their settings and status
 */
record PairConnectors(ConnectMirror direction, Side side, Map<Role, JsonNode> found) {
  /** The etcd connector shows whose a side's connectors are, so it is created first. */
  static final List<Role> CREATION_ORDER =
      List.of(Role.ETCD_SINK, Role.ETCD_SOURCE, Role.PICSOU_SOURCE, Role.PICSOU_SINK);

  /** For the same reason it is removed last. */
  private static final List<Role> REMOVAL_ORDER =
      List.of(Role.PICSOU_SOURCE, Role.PICSOU_SINK, Role.ETCD_SINK, Role.ETCD_SOURCE);

  static PairConnectors find(Sites sites, ConnectMirror direction, Side side)
      throws InterruptedException {
    return new PairConnectors(direction, side, sites.find(direction, side::equals));
  }

  private boolean isSourceSide() {
    return side.equals(direction.from());
  }

  /** The ID of the link that they belong to; empty if the link's connector is missing. */
  String link() {
    return setting(isSourceSide() ? Role.PICSOU_SINK : Role.PICSOU_SOURCE, ConnectMirror.LINK);
  }

  /** A setting of a connector; empty if either is missing. */
  String setting(Role role, String key) {
    return found.containsKey(role) ? Workers.settings(found.get(role)).getOrDefault(key, "") : "";
  }

  /**
   * Whether they belong to another pair.
   *
   * @param ownLinks IDs of links that are known to belong to this pair
   */
  boolean areForeign(Set<String> ownLinks) {
    if (found.isEmpty() || (!link().isEmpty() && ownLinks.contains(link()))) {
      return false;
    }
    String endpoints =
        setting(isSourceSide() ? Role.ETCD_SOURCE : Role.ETCD_SINK, EtcdConfig.ENDPOINTS);
    String receivers = setting(Role.PICSOU_SINK, Side.PLACES);
    return !share(endpoints, side.settings().get(EtcdConfig.ENDPOINTS))
        || (!receivers.isEmpty() && !share(receivers, direction.to().places()));
  }

  private static boolean share(String addresses, String others) {
    return !Collections.disjoint(withoutSchemes(addresses), withoutSchemes(others));
  }

  private static List<String> withoutSchemes(String addresses) {
    return Side.items(addresses).stream().map(each -> each.replaceFirst("^https?://", "")).toList();
  }

  /** The refusal for connectors of another pair. */
  String foreignMessage() {
    return ("The workers of %s run %s for other etcd clusters or receivers than %s names. Nothing was"
            + " changed. For a second pair, give the sides other names in the file. If those"
            + " connectors are obsolete, run picsou connect stop --remove with their pair file, or"
            + " delete them.")
        .formatted(
            side.name(),
            found.keySet().stream().map(direction::name).collect(Collectors.joining(" and ")),
            direction.pair().file());
  }

  /** Stops them, the one that writes first. */
  void stop(Sites sites) throws InterruptedException {
    for (Role role : Role.TO_STOP) {
      if (found.containsKey(role)) {
        sites.stop(direction, role);
      }
    }
  }

  /** Stops and deletes them. */
  void remove(Sites sites) throws InterruptedException {
    stop(sites);
    for (Role role : REMOVAL_ORDER) {
      if (found.containsKey(role)) {
        sites.remove(direction, role);
      }
    }
  }
}
