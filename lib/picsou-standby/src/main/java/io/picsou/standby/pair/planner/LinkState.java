package io.picsou.standby.pair.planner;

import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One observation of the connectors that a goal concerns. Immutable.
 *
 * @param connectors those that exist. The tasks of workers that do not answer are UNREACHABLE
 * @param backups the connectors that have the name of a role's backup
 * @param offsets the sequence numbers of each source's replicas, when they were last read
 * @param checkpoint the standby's last applied entry, or 0 if the goal does not depend on it
 * @param reports the answers to the last request for a drain, by partition
 * @param hasLostWorker whether a listed worker does not answer
 * @param changeTimeout how long the workers may take for a change
 * @param isReadOnly whether the connectors are declared, so that the command must not change them
 */
public record LinkState(
    Map<ConnectorRole, RegisteredConnector> connectors,
    Map<ConnectorRole, RegisteredConnector> backups,
    Map<ConnectorRole, List<Long>> offsets,
    long checkpoint,
    Map<Integer, DrainReport> reports,
    boolean hasLostWorker,
    Duration changeTimeout,
    boolean isReadOnly) {

  /** Returns the last entry that is known to have reached the standby's side. */
  public long received() {
    return Stream.concat(
            offsets.getOrDefault(ConnectorRole.RECEIVER, List.of()).stream(),
            reports.values().stream().map(DrainReport::last))
        .reduce(checkpoint, Math::max);
  }
}
