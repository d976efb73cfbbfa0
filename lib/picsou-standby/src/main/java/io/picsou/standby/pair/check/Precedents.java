package io.picsou.standby.pair.check;

import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the connector that shows which settings work at a side. Not thread-safe.
 *
 * <p>A planned failover keeps each side's compression, timeouts and rejected defaults, because they
 * are known to work. The next {@code start} adds the defaults that are missing.
 */
public final class Precedents {
  /**
   * The registered connector from which a new configuration inherits its tuning.
   *
   * @param connector null if there is none
   * @param isBinding whether its successor must not try further defaults on Kafka's clients
   * @param sideLacksZstd whether a task of the side's source or sink has failed to load zstd
   */
  record Precedent(RegisteredConnector connector, boolean isBinding, boolean sideLacksZstd) {
    Map<String, String> settings() {
      return connector == null ? Map.of() : connector.settings();
    }

    boolean hasFailed() {
      return connector != null && !connector.failures().isEmpty();
    }
  }

  /** In either direction, a side has one source and one sink. */
  private record Slot(PairSide side, boolean isSource) {}

  private final Map<Slot, RegisteredConnector> kept = new HashMap<>();

  private final Map<String, RegisteredConnector> expected = new HashMap<>();

  /**
   * Uses these connectors instead of those that the workers have under their names, because a
   * deployment replaces them.
   */
  public void expect(Collection<RegisteredConnector> connectors) {
    connectors.forEach(each -> expected.put(each.name(), each));
  }

  /**
   * Makes the connectors of a link binding, also for the link that replaces it after a failover.
   */
  public void keep(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    found.forEach(
        (role, connector) -> kept.put(new Slot(link.sideOf(role), role.isSource()), connector));
  }

  Precedent of(ConnectCluster workers, PairLink link, ConnectorRole role)
      throws InterruptedException {
    RegisteredConnector binding = kept.get(new Slot(link.sideOf(role), role.isSource()));
    Map<String, RegisteredConnector> all = new HashMap<>(workers.connectors());
    all.putAll(expected);
    boolean lacksZstd =
        link.rolesAt(link.sideOf(role)).stream()
            .map(each -> all.get(link.name(each)))
            .anyMatch(each -> each != null && each.lacksZstd());
    return new Precedent(all.getOrDefault(link.name(role), binding), binding != null, lacksZstd);
  }
}
