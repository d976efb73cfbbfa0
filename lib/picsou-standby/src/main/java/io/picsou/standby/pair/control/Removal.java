package io.picsou.standby.pair.control;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileConfig;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Deletes connectors together with their offsets, which Connect would keep under their names, and
 * lists what only the operator may delete. Not thread-safe.
 */
public final class Removal {
  private final PairSession session;
  private final List<String> leftovers = new ArrayList<>();

  public Removal(PairSession session) {
    this.session = session;
  }

  /** The offsets go first, because Connect deletes only those of a connector that exists. */
  public void remove(PairConnectors connectors) throws InterruptedException {
    PairLink link = connectors.direction();
    Reconciler reconciler = session.reconciler(link);
    connectors.stop(reconciler);
    for (Map.Entry<ConnectorRole, RegisteredConnector> each : connectors.found().entrySet()) {
      deleteOffsets(link, each.getKey());
      addLeftovers(link, each.getKey(), each.getValue());
    }
    connectors.delete(reconciler);
  }

  /**
   * A login may lack the permission to delete a consumer group. Only the offsets of a log file's
   * reader must go, because the next start would continue their link.
   */
  private void deleteOffsets(PairLink link, ConnectorRole role) throws InterruptedException {
    String subject =
        "At %s, the %s of %s"
            .formatted(
                link.sideOf(role), role.isSource() ? "offsets" : "consumer group", link.name(role));
    if (link.type(role) == ConnectorType.FILE_SOURCE) {
      session.workers().deleteOffsets(link, role);
    } else if (!role.isSource() && link.hasNamedTopic(role)) {
      leftovers.add(subject + ", which lets the next link skip the records of this one");
    } else {
      try {
        session.limitRequestsTo(ConnectCluster.OPTIONAL_TIMEOUT.multipliedBy(2));
        session.workers().deleteOffsets(link, role);
      } catch (RsmException e) {
        leftovers.add(subject + ", because " + e.getMessage());
      } finally {
        session.limitRequestsTo(null);
      }
    }
  }

  private void addLeftovers(PairLink link, ConnectorRole role, RegisteredConnector connector) {
    String at = "At %s, ".formatted(link.sideOf(role));
    if (role.isSource()) {
      leftovers.add(at + "the topic " + connector.setting("topic"));
    } else if (link.type(role) == ConnectorType.FILE_SINK) {
      leftovers.add(
          at
              + "the copy %s, with its checkpoint and its lock file. A new link continues it only if the log still has its first entry"
                  .formatted(connector.setting(FileConfig.PATH)));
    } else if (link.type(role) == ConnectorType.ETCD_SINK) {
      leftovers.add(at + "the replicated keys, and at both sides the keys under picsou/");
    }
  }

  /** Prints what the removed connectors have left. */
  public void listLeftovers() {
    if (!leftovers.isEmpty()) {
      session.say("These remain:");
      leftovers.stream().sorted().forEach(each -> session.say("* " + each));
    }
  }
}
