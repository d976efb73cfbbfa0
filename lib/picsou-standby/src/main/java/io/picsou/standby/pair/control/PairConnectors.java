package io.picsou.standby.pair.control;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The connectors at one side whose names match those of one direction. They may belong to another
 * pair, if that pair's file uses the same side names and the same workers. Immutable.
 *
 * @param found the connectors by role, with their settings and status
 */
public record PairConnectors(
    PairLink direction, PairSide side, Map<ConnectorRole, RegisteredConnector> found) {
  /**
   * The etcd connector identifies the pair that owns a side's connectors, so it is created first.
   */
  static final List<ConnectorRole> CREATION_ORDER =
      List.of(
          ConnectorRole.WRITER, ConnectorRole.READER, ConnectorRole.RECEIVER, ConnectorRole.SENDER);

  /** For the same reason it is removed last. */
  private static final List<ConnectorRole> REMOVAL_ORDER =
      List.of(
          ConnectorRole.RECEIVER, ConnectorRole.SENDER, ConnectorRole.WRITER, ConnectorRole.READER);

  static PairConnectors find(PairWorkers workers, PairLink direction, PairSide side)
      throws InterruptedException {
    return new PairConnectors(direction, side, workers.find(direction, side::equals));
  }

  private boolean isSourceSide() {
    return side.equals(direction.from());
  }

  /** The ID of the link that they belong to; empty if the link's connector is missing. */
  public String link() {
    return setting(isSourceSide() ? ConnectorRole.SENDER : ConnectorRole.RECEIVER, PairLink.LINK);
  }

  /** The members that the side's etcd connector uses; empty if that connector is missing. */
  public String etcdEndpoints() {
    return setting(
        isSourceSide() ? ConnectorRole.READER : ConnectorRole.WRITER, EtcdConfig.ENDPOINTS);
  }

  /** A setting of a connector; empty if either is missing. */
  public String setting(ConnectorRole role, String key) {
    return found.containsKey(role) ? found.get(role).setting(key) : "";
  }

  /**
   * Whether they belong to another pair.
   *
   * @param ownLinks IDs of links that are known to belong to this pair
   */
  public boolean areForeign(Set<String> ownLinks) {
    if (found.isEmpty() || (!link().isEmpty() && ownLinks.contains(link()))) {
      return false;
    }
    if (etcdEndpoints().isEmpty()) {
      return !found.values().stream().allMatch(this::isOwnLeftover);
    }
    String receivers = setting(ConnectorRole.SENDER, PairSide.RECEIVER_ADDRESSES);
    return !overlap(etcdEndpoints(), side.settings().get(EtcdConfig.ENDPOINTS))
        || (!receivers.isEmpty() && !overlap(receivers, direction.to().receiverAddresses()));
  }

  /**
   * If one command creates connectors while another removes them, the link's connector can remain
   * alone. It is still stopped then, and only its receivers identify the pair.
   */
  private boolean isOwnLeftover(RegisteredConnector connector) {
    // A deployment creates and deletes running connectors, in any order.
    return (connector.isStopped() || direction.pair().isDeclared())
        && overlap(
            connector.setting(PairSide.RECEIVER_ADDRESSES), direction.to().receiverAddresses());
  }

  static boolean overlap(String addresses, String others) {
    return !Collections.disjoint(withoutSchemes(addresses), withoutSchemes(others));
  }

  private static List<String> withoutSchemes(String addresses) {
    return PairSide.items(addresses).stream()
        .map(each -> each.replaceFirst("^https?://", ""))
        .toList();
  }

  /** The refusal for connectors of another pair. */
  public String foreignMessage() {
    return ("The workers of %s run %s for other etcd clusters or receivers than %s names. Nothing was"
            + " changed. For a second pair, give the sides other names in the file. If those"
            + " connectors are obsolete, run picsou connect stop --remove with their pair file, or"
            + " delete them.")
        .formatted(
            side.name(),
            found.keySet().stream().map(direction::name).collect(Collectors.joining(" and ")),
            direction.pair().file());
  }

  /** Stops the connectors, starting with the one that writes to etcd. */
  public void stop(Reconciler reconciler) throws InterruptedException {
    reconciler.require(new Goal.Stopped(foundIn(ConnectorRole.STOP_ORDER)));
  }

  /** Stops and deletes them. */
  void remove(Reconciler reconciler) throws InterruptedException {
    stop(reconciler);
    delete(reconciler);
  }

  /** Deletes them once they are stopped. */
  void delete(Reconciler reconciler) throws InterruptedException {
    reconciler.require(new Goal.Removed(foundIn(REMOVAL_ORDER)));
  }

  private List<ConnectorRole> foundIn(List<ConnectorRole> order) {
    return order.stream().filter(found::containsKey).toList();
  }
}
